"""Database support: transaction helpers, the lock order, and a pooling MySQL/MariaDB backend.

Read `locks.py` before you write a transaction. This package is also a Django database `ENGINE`,
whose entry point is `base.py`.
"""
