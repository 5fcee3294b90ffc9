"""How results are judged: the transitioner, agreement, trust, and the loop that runs them."""
