"""The HTTP endpoints that BOINC clients call to attach, fetch work and transfer files.

The protocol itself is implemented in `pymw_bridge.boinc`. Start with `urls.py`, then read
`scheduler.py`.
"""
