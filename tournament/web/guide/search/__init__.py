"""Full-text search over the guide.

`query` turns a question into search terms, `index` finds the passages that contain a term, and
`ranking` orders the sections. Start reading at `ranking.search`.
"""
