"""Storing, checking and activating the agent code that teams submit.

Start reading at `uploads`, which stores a submission. Background workers then run `checks` to
accept or reject the submission, and `trials` queues its full-length matches.
"""
