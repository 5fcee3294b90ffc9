"""Practice matches and comparisons of two submissions, which teams can run on the server.

They count for no tournament and run only while no tournament is running. Start with `services`,
which queues a request, and then read `runner`, which plays the matches.
"""
