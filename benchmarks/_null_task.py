"""A task that does nothing, in its own module so that workers need not import the benchmark."""


def null() -> None:
    """Do nothing."""
