"""The master's side: handing jobs out, checking results, writing them down."""
