"""Sending tournament jobs to volunteer hosts and validating the outputs that come back.

Start reading at `interface`, which builds the master's PyMW interface from `workunit_terms` (who
may compute a job) and `validator` (which outputs are accepted).
"""
