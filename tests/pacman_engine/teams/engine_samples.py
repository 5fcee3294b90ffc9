"""Small stand-ins for the two files of a contest engine, written from the signs of its rules."""

from __future__ import annotations

CAPTURE = '''\
"""An engine. It once had SIGHT_RANGE = 3 and
GHOST_POINTS = 50
"""
import random, util

KILL_POINTS = 0  # it's zero
SONAR_NOISE_RANGE = 13 # odd
SONAR_NOISE_VALUES = [step - SONAR_NOISE_RANGE // 2
for step in range(SONAR_NOISE_RANGE)]
SIGHT_RANGE = 5
MIN_FOOD = 2
TOTAL_FOOD = 60
DUMP_FOOD_ON_DEATH = True
SCARED_TIME = 40
#FLAG_POINTS = 4

class GameState:
  def getRedFood(self): return self.half(True)

  def makeObservation(self, me):
    """
Sets configuration = None for hidden agents.
    """
    view = self.deepCopy()
    view.agentDistances = [noisyDistance(view.at(me), view.at(n)) for n in range(4)]
# A comment at the margin does not end the function.
    for far in view.hiddenFrom(me, util.manhattanDistance(me, SIGHT_RANGE)):
      far.configuration = None
    return view

COLLISION_TOLERANCE = 0.7

class CaptureRules:
  def newGame( self, board ):
    print """The game
%s""" % board
    first = random.randint(0, 1)

  def agentCrash(self, game, who):
    game.state.data.score = 1

class AgentRules:
  def applyAction( state, action,
                   who ):
    mover = state.agent(who)
    if mover.isPacman == False: pass
    mover.isPacman = state.isAbroad(who)
    state.data.scoreChange += mover.unload()
    AgentRules.consume(mover, state)
  applyAction = staticmethod( applyAction )

  def consume( mover, state ):
    def gain():
      return 1
    #state.data.scoreChange += gain()
    mover.numCarrying += gain()

  def checkDeath( state, who ):
    state.data.scoreChange += KILL_POINTS

if __name__ == '__main__':
  GAMES = 3
'''
AGENTS = """\
class CaptureAgent:
  def observationFunction(self, state):
    "Calls makeObservation."
    return state.makeObservation(self.index)

class Spy(CaptureAgent):
  def observationFunction(self, state):
    return state
"""
FULL_SIGHT_AGENTS = AGENTS.replace("return state.make", "return state  # .make")
