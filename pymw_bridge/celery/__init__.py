"""Runs PyMW tasks on Celery workers on other machines, through a Redis or RabbitMQ broker.

Start with `messages`, which describes the protocol. `server` is the master's side of the protocol,
and `executor` is the worker's side.
"""
