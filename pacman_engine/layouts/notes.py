"""Sentences about layouts that the terminal and the site share."""

OTHER_MAZES = (
    "A seed does not give the maze that the original Berkeley generator makes. To play your "
    "course's mazes, supply their layout files instead."
)
