"""Synonym groups for the guide's search. The search matches every inflection of each word."""

from __future__ import annotations

# One group per line. An indented line continues the group above it.
_GROUPS = """
submit, submission, upload, hand in, turn in, resubmit, reupload, send in
submission, version
rejected, refused, declined, not accepted
active, current
team, group
teammate, partner, member, friend, mate, groupmate, team mate, buddy
add, invite, invitation
leave, quit, drop out
delete, remove, erase, kick
rename, change name
sign in, log in, login, signin, log on, logon
sign up, signup, registration, create an account, register
forgot, forget, forgotten, reset, recover
email, mail, e mail
notification, notice, reminder, notify, alert
deadline, due, due date, cutoff, cut off
extension, extend, extra time, more time, accommodation
grade, marks, gradebook
rating, elo, strength
rank, ranking, place
leaderboard, standings, scoreboard, ladder, league table
score, points
draw, tie, tied
win, winner, beat, victory
lose, lost, loss, defeat
dispute, appeal, complain, regrade, complaint, challenge the result
match, game
pairing, job, matchup, fixture
practice, practise, scrimmage, friendly match, scrim, spar
tournament, contest, competition, tourney
replay, recording, rewatch, playback
watch, view, visualise, visualize, visually
layout, map, maze, board, arena
food, dot, pellet, pill, coin
capsule, pellet, power pellet, power up, powerup, power pill, big dot, energizer, power capsule
scared, frightened, vulnerable, edible, white ghost
die, death, killed, eaten, caught, respawn, dying, dead
opponent, enemy, invader, other team, adversary, rival, intruder
agent, bot, solution
position, location, coordinates, pos
action, move
illegal, invalid
noisy, noise, sonar
visible, sight, see, saw, invisible, unseen, fog
defend, defence, defense, defensive, defender, patrol
attack, offence, offense, offensive, attacker
pathfinding, shortest path, bfs, astar, dijkstra, dfs, ucs, path finding, path planning,
    breadth first
minimax, expectimax, alpha beta, alphabeta, mcts, monte carlo, lookahead, game tree, negamax,
    rollout, adversarial search
reinforcement learning, q learning, qlearning, machine learning, neural network, rl, train, ml,
    dqn, deep learning, neural net, genetic algorithm
pytorch, torch, tensorflow, keras, sklearn, scikit learn, scipy, pandas, jax, numba
library, package, module, import, dependency, lib
timeout, time out, time limit, too slow, too long
infinite loop, endless loop, hang, never ends, freeze
memory, ram
limit, maximum, max
size, big, large
long, length, duration
crash, exception, traceback, stack trace, throw an error, raise an error
error, bug, fault
debug, debugging, debugger, breakpoint, troubleshoot
print, output, stdout, console, logging
random, randomness, seed, deterministic
thread, multithreading, multiprocessing, parallel
network, internet, socket, web request, http request
save, store, persist, remember, unsaved
multiple, several, more than one, lots of
locally, local, offline, own computer, my computer, laptop, own machine, my machine, at home
terminal, command line, cli, shell, powershell, cmd, bash, zsh
token, api key, access token, personal access token
ci, continuous integration, github actions, gitlab ci
install, set up, setup
run, play, execute
starter, template, skeleton, boilerplate, scaffold
mac, macos, macbook
editor, ide
vscode, vs code, pycharm, intellij, spyder
private, privacy, secret, confidential
plagiarism, similarity, cheating, moss, plagiarize, collusion, academic integrity,
    academic misconduct, cheater, cheat
matplotlib, networkx, opencv, seaborn, pygame, tqdm, pandas
chatgpt, gpt, copilot, claude, gemini, llm, llms, ai, generative ai
shortcut, hotkey, key binding, keybinding, keybind
graphics, gui, headless
confirmation, verification, activation
schedule, timetable
site, website, portal, web page
forbidden, banned, prohibited
calculate, compute, determine
nearest, closest
old, older, earlier, previous
latest, newest, most recent
start, begin
home, own half, own side, my side, our side
border, boundary, middle line, midline, centre line, center line
cell, square, tile
carry, hold
colour, color
fast, faster, quick, speed up, optimise, optimize
classmate, other student
folder, directory
option, flag, argument, parameter
method, function
revert, roll back, rollback, undo
inference, belief, particle filter, hmm, bayes, bayesian
communicate, talk, cooperate, collaborate
sign out, log out, logout, signout, log off
lead, leader, captain, owner
alone, solo, by myself, on my own, individually
assignment, homework, coursework, project
browser, online, web
start up, startup, initialisation, initialization, init, setup time
left, remaining
pending, queued, waiting, stuck
broken, bugged, buggy, glitch
wrong, incorrect, mistake, typo
missing, disappeared, vanished, gone
public, publicly
university, uni, college, school
course, class
scatter, drop, spill
gif, animation, video
data file, weights, model
change, edit, modify
choose, select, pick, specify
gpu, cuda
eat, ate, eaten, consume, collect
end, finish
often, frequently, frequency
myself, itself, ourselves, mirror match
move, turn
three, 3
four, 4
five, 5
six, 6
spawn, spawn point, start position, start cell
database, postgres, postgresql, mysql, mariadb, sqlite
publish, release
series, repeating, recurring
grading scheme, set the marks
collide, collision, bump into
people, person, ppl, student
forum, discord, piazza, slack, edstem
daily, per day
return, come back, bring back, bring home
estimate, guess, predict
pacman, pac man
avoid, dodge, evade, flee, escape, run away
instructor, teacher, professor, lecturer
assistant, ta, tutor, staff
roster, class list, student list, enrol, enroll
learning platform, lms, canvas, moodle, blackboard
single sign on, sso, saml, oidc, shibboleth, azure ad, entra, okta
setting, configuration, config, environment variable
upgrade, update
chase, hunt, intercept, pursue
rerun, re run, run again, reproduce
backup, back up
volunteer, donate
computer, pc, machine, laptop
safe, secure, harm, damage, dangerous, risk, malware
leak, expose, stolen
go down, went down, drop, decrease, fall
stop, no longer
step through, move by move, frame by frame, one move at a time
knockout, bracket, playoff, elimination
rate limit, cooldown, quota
second capsule, another capsule, two capsules
stand still, stay still, stay put, skip a turn
stand still, not move, doesnt move, wont move, isnt moving, doesn t move, won t move
truncated, cut off
pilot week, practice week, trial week, test week, warm up week, ungraded week, unmarked week,
    pilot run, ungraded run, pilot round, practice round, ungraded round
lowest, worst, weakest
split, split up, break up, broke up, divide
"""

SYNONYMS = tuple(
    tuple(line.split(", ")) for line in _GROUPS.replace(",\n   ", ",").strip().splitlines()
)
"""Groups of interchangeable phrases. A phrase with two meanings belongs to two groups."""
