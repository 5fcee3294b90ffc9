"""The site's BOINC project, which lets volunteers' computers play tournament jobs.

The protocol is implemented in `pymw_bridge.boinc`. This app supplies its settings, database tables
and validator. Start reading at `project` for the configuration, or at `jobs.interface` for the way
that jobs reach hosts.
"""
