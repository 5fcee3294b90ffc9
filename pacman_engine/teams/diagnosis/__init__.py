"""Turning a team's fault into a readable message and advice on how to fix it.

Start with `hints.py`, whose `hint_for` tries the rules from the other modules in order.
`hint_codes.py` defines how hints are stored, and `tracebacks.py` captures the exception.
"""
