"""HTTP infrastructure that views share.

`arrival_time.py` decides whether a request met a deadline, `concurrency.py` limits slow transfers,
and `csp.py` holds the Content Security Policy for running agents in the browser.
"""
