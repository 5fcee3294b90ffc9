"""The commands that create, play, check and show teams and matches on this computer.

Start with `play`. `games` and `compare` play many matches through `match_pool`, and the commands
for recorded matches load them through `match_source`. No command here needs a login. If the user is
logged in, `course_defaults` supplies the course's game, and a match or a runtime image can come
from the site.
"""
