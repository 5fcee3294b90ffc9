"""Words that readers type for the same thing. The search matches every inflection of each word."""

from __future__ import annotations

_GROUPS = """
submit, submission, upload, hand in, turn in, resubmit
submission, version
rejected, refused, declined, not accepted
active, current
team, group
teammate, partner, member, friend, mate
add, invite, invitation
leave, quit
delete, remove, erase
rename, change name
sign in, log in, login, signin, log on
sign up, signup, registration, create an account
forgot, forget, forgotten, reset, recover
email, mail, e mail
notification, notice, reminder, notify, alert
deadline, due, due date, cutoff
extension, extend, extra time, more time
grade, mark
rating, elo, strength
rank, ranking, place
leaderboard, standings, scoreboard, ladder
score, points
draw, tie, tied
win, winner, beat
lose, lost, loss
dispute, appeal, complain, regrade
match, game
pairing, job
practice, practise, scrimmage, friendly match
tournament, contest, competition
replay, recording, rewatch
watch, view, visualise, visualize
layout, map, maze, board, level
food, dot, pellet
capsule, pellet, power pellet, power up, powerup, power pill
scared, frightened, vulnerable
die, death, killed, eaten, caught, respawn
opponent, enemy, invader, other team
agent, bot, ai
position, location, coordinates
action, move
illegal, invalid
noisy, noise, sonar
visible, sight, see, invisible, unseen, fog
defend, defence, defense, defensive, defender
attack, offence, offense, offensive, attacker
pathfinding, shortest path, bfs, astar, dijkstra
minimax, expectimax, alpha beta, alphabeta, mcts, monte carlo, lookahead, game tree
reinforcement learning, q learning, qlearning, machine learning, neural network, rl, train
pytorch, torch, tensorflow, keras, sklearn, scikit learn, scipy, pandas
library, package, module, import, dependency
timeout, time out, time limit, too slow, too long
infinite loop, endless loop, hang, never ends
memory, ram
limit, maximum, max
size, big, large
long, length, duration
crash, exception, traceback, stack trace
error, bug, fault
debug, debugger, breakpoint, troubleshoot
print, output, stdout, console
random, randomness, seed, deterministic
thread, multithreading, multiprocessing, parallel
network, internet, socket
save, store, persist, remember
multiple, several, more than one
locally, local, offline, own computer, my computer, laptop, own machine, my machine, at home
terminal, command line, cli, shell
install, set up, setup
run, play, execute
starter, template, skeleton, boilerplate
mac, macos, macbook
editor, ide
private, privacy, secret
plagiarism, similarity, cheating, moss
instructor, teacher, professor, lecturer
assistant, ta, tutor, staff
roster, class list, student list, enrol, enroll
learning platform, lms, canvas, moodle, blackboard
single sign on, sso, saml, oidc, shibboleth
setting, configuration, config, environment variable
upgrade, update
"""

SYNONYMS = tuple(tuple(line.split(", ")) for line in _GROUPS.strip().splitlines())
"""Groups of interchangeable phrases. A phrase with two meanings belongs to two groups."""
