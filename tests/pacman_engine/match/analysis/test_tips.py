"""Matches with the same symptom get different tips, or none, if their causes differ."""

from __future__ import annotations

from functools import partial

import pytest

from pacman_engine.cli.local.report import print_summary
from pacman_engine.match.analysis import Pattern, finding_of, tips
from pacman_engine.teams.faults import Side
from tests.pacman_engine.match.analysis.fact_check import FactCheck
from tests.pacman_engine.match.analysis.staged_matches import hunt, losses, stage, until

PATROL = [(7, 1), (7, 3), (1, 3), (1, 1)] * 20
"""A walk far from the border, through more cells than a stall can have."""
ROAM = [(1, 5), *[(19, 5), (19, 3), (13, 3), (13, 5)] * 20]
"""A walk in blue's half that passes no food."""
LOW_ROAM = [(13, 1), (13, 5), *ROAM[1:]]
SHUTTLE = [(11, 7), *[(11, 2), (11, 6)] * 20]
VISITS = [(11, 1), (11, 3), (1, 3), (1, 1)] * 9
NIBBLE = [(11, 6), (9, 6), (9, 5), (12, 5)]
AT_BORDER, GHOST_AT_BORDER = [(11, 4)], [(13, 4)]
ONE_DOOR = [(12, y) for y in (1, 2, 3, 5, 6, 7)]
POCKET = [(18, 5), (19, 5), (20, 4), (18, 3), (19, 3)]
"""The walls of a dead end that is entered from (17, 4) and ends at (19, 4)."""
INTO_POCKET = [(1, 4), (19, 4)]
LOAD = [(12, 6), (19, 6)]
"""Red eats seven pieces, and arrives with its 19th turn."""
TOP_RAID, LOW_RAID = [(11, 6), (3, 6), (3, 5), (12, 5)], [(11, 2), (3, 2), (3, 3), (12, 3)]
"""Blue eats a row of eight and brings it home. The two together end the match."""
ALL_FOOD = [(1, 2), (20, 2), (12, 2), (12, 6), (20, 6)]
SMALL_TRIPS = [(11, 6), *[cell for x in range(13, 19) for cell in ((x, 6), (11, 6))]]
CAPSULE_RAID = [(11, 4), (10, 4), (11, 6), (3, 6), (3, 5), (12, 5)]


def chase(pause=0, **more):
    """Agent 0 follows agent 1. With a `pause`, both wait side by side at the first corner."""
    ghost = [(1, 4), (11, 4), until(1, (10, 6)), (11, 6), (4, 6), pause, (3, 3), (11, 3)]
    return partial(
        stage, {0: ghost, 1: [4, (12, 6), (3, 6), 2 * pause, (3, 3), (12, 3)]}, 45, **more
    )


def scared(*orders):
    """Agent 1 eats a capsule, and then a row of food, before it hunts agent 0."""
    raid = [(11, 4), (10, 4), (11, 6), (5, 6), hunt(0)]
    return partial(stage, {0: orders, 1: raid}, 70, capsules=[(10, 4)])


def case(orders, turns=120, **more):
    return partial(stage, {2: PATROL, **orders}, turns, **more)


AWAY_AND_SCARED = case({0: ROAM, 2: LOW_ROAM, 1: [9, *CAPSULE_RAID]}, capsules=[(10, 4)])
CASES = {
    Pattern.STUCK: {
        "stops": (case({0: [(5, 4)]}), tips.NO_STOP),
        "oscillates and never stops": (case({0: [(5, 4), (6, 4)] * 70}), tips.KEEP_TARGET),
        "stops in front of a ghost": (
            case({0: [(16, 4)], 1: [(17, 7), (17, 2), (16, 2)]}),
            tips.OTHER_ROUTE,
        ),
        "stops near a ghost that blocks nothing": (case({0: [(18, 4)], 1: [(22, 4)]}), None),
        "stops after the last food": (case({0: ALL_FOOD, 1: [(22, 4)]}), tips.CARRY_HOME),
        "backs in and out of a ghost's range": (
            case({0: [(12, 4), (13, 4)] * 70, 1: [(18, 7), (18, 5)]}),
            tips.OTHER_ROUTE,
        ),
        "is shut in": (
            case({0: INTO_POCKET, 1: [until(0, (19, 4)), (17, 4)]}, walls=POCKET),
            tips.SHUT_IN,
        ),
        "keeps its post": (case({0: [(6, 4)], 2: LOW_ROAM, 1: TOP_RAID}), tips.LEAVE_POST),
    },
    Pattern.STAND_OFF: {
        "waits at one entrance": (case({0: AT_BORDER, 1: GHOST_AT_BORDER}), tips.CROSS_ELSEWHERE),
        "has no other entrance": (
            case({0: AT_BORDER, 1: GHOST_AT_BORDER}, walls=ONE_DOOR),
            None,
        ),
        "has one wide entrance": (
            case({0: AT_BORDER, 1: GHOST_AT_BORDER}, walls=set(ONE_DOOR) - {(12, 5)}),
            None,
        ),
        "has a teammate that comes and goes": (
            case({0: SHUTTLE, 2: VISITS, 1: GHOST_AT_BORDER}),
            None,
        ),
        "is a defender that concedes little": (
            case({0: AT_BORDER, 2: [(12, 1), (1, 1), *PATROL], 1: [9, *NIBBLE]}),
            None,
        ),
        "tries other entrances": (case({0: SHUTTLE, 1: GHOST_AT_BORDER}), tips.STAND_OFF_ALONE),
        "tries other entrances with both agents": (
            case({0: [(12, 7), *SHUTTLE], 2: [(12, 1), *SHUTTLE], 1: GHOST_AT_BORDER}),
            None,
        ),
        "has already crossed": (case({0: [(13, 4)], 1: [(15, 4)]}), tips.OTHER_ROUTE),
        "is a defender": (
            case({0: AT_BORDER, 2: LOW_ROAM, 1: TOP_RAID, 3: [(12, 1)]}, 60),
            tips.LEAVE_POST,
        ),
    },
    Pattern.NO_ATTACK: {
        "stays at home": (case({0: PATROL}), tips.SEND_ATTACKER),
        "is blocked": (case({0: AT_BORDER, 1: GHOST_AT_BORDER}), tips.OTHER_ENTRANCE),
        "is blocked at the only entrance": (
            case({0: AT_BORDER, 1: GHOST_AT_BORDER}, walls=ONE_DOOR),
            None,
        ),
        "is blocked everywhere": (case({0: SHUTTLE, 1: GHOST_AT_BORDER}), tips.HELD_OFF_ALONE),
        "is blocked with each agent in turn": (
            case({0: SHUTTLE, 2: VISITS, 1: GHOST_AT_BORDER}),
            None,
        ),
        "is blocked everywhere with both agents": (
            case({0: SHUTTLE, 2: SHUTTLE, 1: GHOST_AT_BORDER}),
            None,
        ),
        "attacks but passes the food": (case({0: ROAM}), tips.TARGET_FOOD),
        "attacks late": (case({0: [105, *ROAM]}), None),
    },
    Pattern.EATEN_WITH_FOOD: {
        "keeps eating": (
            case({0: [*LOAD, 9], 1: [until(0, (19, 6)), hunt(0)]}, 30),
            tips.GO_HOME,
        ),
        "takes the wrong way home": (
            case({0: [*LOAD, (19, 4), (14, 4), 9], 1: [until(0, (17, 4)), (14, 7), hunt(0)]}, 45),
            tips.SAFE_WAY_HOME,
        ),
        "is cut off on its way home": (
            case(
                {
                    0: [(12, 6), (20, 6), (16, 6), 9],
                    3: [(18, 1), until(0, (15, 6)), (14, 1), (14, 6), hunt(0)],
                },
                35,
                walls=[(12, y) for y in (1, 2, 3, 4, 5)],
            ),
            tips.TURN_BACK_EARLIER,
        ),
        "walks into a ghost": (case({0: [*LOAD, (21, 6)], 1: [(21, 6)]}, 30), tips.AVOID_GHOSTS),
        "outstays a capsule": (
            case({0: LOAD, 1: [(21, 6), 49, hunt(0)]}, 60, capsules=[(12, 6)]),
            tips.WATCH_TIMER,
        ),
    },
    Pattern.EATEN_IN_DEAD_ENDS: {
        "enters beside a ghost": (
            case(
                {
                    0: INTO_POCKET,
                    1: [(17, 6), *[until(0, (19, 4)), (17, 4), hunt(0), (17, 4), (17, 6)] * 9],
                },
                walls=POCKET,
            ),
            tips.AVOID_DEAD_END,
        ),
        "does not see the ghost": (
            case(
                {0: INTO_POCKET, 1: [until(0, (19, 4)), (17, 4), hunt(0), (17, 7), (22, 7)] * 9},
                walls=POCKET,
            ),
            tips.ESTIMATE_BEFORE_DEAD_END,
        ),
        "has time but lingers": (
            case(
                {
                    0: INTO_POCKET,
                    1: [until(0, (19, 4)), 12, (17, 4), hunt(0), (17, 7), (22, 7)] * 9,
                },
                160,
                walls=POCKET,
            ),
            tips.LEAVE_DEAD_END,
        ),
    },
    Pattern.EATEN_OFTEN: {
        "walks into a ghost": (case({0: [(15, 7)], 1: [(15, 7)]}), tips.AVOID_GHOSTS),
        "walks up to a ghost": (
            case({0: [(15, 7)], 1: [(16, 7), *[until(0, (15, 7)), hunt(0), (16, 7)] * 9]}),
            tips.SAFE_PATHS,
        ),
        "stands still": (
            case({0: [(14, 7)], 1: [until(0, (14, 7)), hunt(0), (22, 7)] * 9}),
            tips.RUN,
        ),
        "is cut off unseen": (
            case(
                {
                    0: [(21, 7), *[(20, 7), (21, 7)] * 9],
                    3: [(12, 1), *[until(0, (21, 7)), (12, 7), hunt(0), (12, 7), (12, 1)] * 9],
                },
                160,
            ),
            tips.ESTIMATE_GHOSTS,
        ),
    },
    Pattern.UNDELIVERED: {
        "runs out of moves": (case({0: LOAD}, 22), tips.WATCH_CLOCK),
        "loses the race": (
            case({0: [12, *LOAD], 2: [], 1: TOP_RAID, 3: LOW_RAID}),
            tips.WIN_THE_RACE,
        ),
        "has enough to win the race": (
            case({0: LOAD, 2: [(12, 2), (20, 2)], 1: [9, *TOP_RAID], 3: [9, *LOW_RAID]}),
            tips.FINISH_FIRST,
        ),
        "is stuck": (case({0: [(12, 6), (15, 6)]}), tips.NO_STOP),
        "is cut off": (
            case(
                {0: LOAD, 3: [(15, 1), until(0, (16, 6)), (13, 1), (13, 6)]},
                32,
                walls=[(12, y) for y in (1, 2, 3, 4, 5)],
            ),
            tips.CUT_OFF,
        ),
        "keeps eating while a ghost waits at the border": (
            case({0: [(12, 6), (20, 6), (20, 2), (18, 2)], 3: [(12, 1)]}, 26),
            tips.WATCH_CLOCK,
        ),
        "walks deeper after a ghost has come home": (
            case({0: [(12, 6), (20, 6), (20, 2), (18, 2)], 3: [8, (12, 1)]}, 26),
            tips.WATCH_CLOCK,
        ),
        "is turned away and eats on": (
            case(
                {0: [*LOAD, (16, 6), (16, 7), (20, 7), (20, 2), (15, 2)], 3: [9, (13, 1), (13, 6)]},
                33,
                walls=[(12, y) for y in (1, 2, 3, 4, 5)],
            ),
            tips.CUT_OFF,
        ),
        "eats too late to return": (case({0: [(20, 7), (20, 6), (16, 6)]}, 24), None),
    },
    Pattern.SMALL_LOADS: {
        "turns back for no reason": (case({0: SMALL_TRIPS}, 70), tips.KEEP_EATING),
        "turns back from a ghost": (
            case({0: SMALL_TRIPS, 1: [(16, 7)]}, 70),
            tips.AVOID_GUARDED_FOOD,
        ),
    },
    Pattern.NO_DEFENDER: {
        "attacks with both": (case({0: ROAM, 2: LOW_ROAM, 1: [9, *TOP_RAID]}), tips.DEFEND),
        "has a defender that was away": (
            case({0: ROAM, 2: [(12, 1), 25, (5, 1)], 1: [9, *TOP_RAID]}),
            tips.RECALL_DEFENDER,
        ),
        "is already away when a capsule is eaten": (AWAY_AND_SCARED, tips.DEFEND),
        "leaves because it is scared": (
            case(
                {
                    0: ROAM,
                    2: [(11, 1), until(1, (10, 4)), (13, 1), 30, (5, 1)],
                    1: [9, *CAPSULE_RAID],
                },
                capsules=[(10, 4)],
            ),
            None,
        ),
    },
    Pattern.FOLLOWING: {
        "stays behind": (chase(), tips.INTERCEPT),
        "could have caught it": (chase(pause=1), tips.CATCH),
        "is scared off": (chase(capsules=[(5, 3)]), tips.BLOCK_CAPSULE),
    },
    Pattern.WEAK_DEFENCE: {
        "does not look for the invader": (
            case({0: ROAM, 2: [], 1: [4, *TOP_RAID]}),
            tips.FIND_INVADER,
        ),
        "sees the invader": (case({0: ROAM, 2: [(6, 3)], 1: TOP_RAID}), tips.PURSUE),
        "sees everything": (
            case({0: ROAM, 2: [], 1: [4, *TOP_RAID]}, rules="full-sight"),
            tips.MEET_ATTACKER,
        ),
        "sees everything and is at the border": (
            case({0: ROAM, 2: [(11, 4)], 1: [5, (12, 6), *TOP_RAID]}, rules="full-sight"),
            tips.PURSUE,
        ),
        "goes after the invader from afar": (
            case(
                {0: ROAM, 2: [until(1, (10, 6)), (3, 1), (3, 5)], 1: [4, (11, 6), (5, 6), (12, 6)]}
            ),
            tips.HOLD_BORDER,
        ),
        "is scared": (
            case({0: ROAM, 2: [], 1: CAPSULE_RAID}, capsules=[(10, 4)]),
            tips.SCARED_DEFENCE,
        ),
        "has a defender that is walking back after a death": (
            case({0: ROAM, 2: [(12, 1)], 3: [(12, 1)], 1: TOP_RAID}),
            None,
        ),
    },
    Pattern.CAPSULES: {
        "neither guards nor flees": (scared((3, 6)), tips.GUARD_AND_KEEP_AWAY),
        "guards but does not flee": (scared((9, 3)), tips.KEEP_AWAY),
        "keeps away but does not guard": (
            partial(stage, {1: CAPSULE_RAID}, capsules=[(10, 4)]),
            tips.GUARD_CAPSULES,
        ),
        "guards and keeps away": (
            partial(stage, {0: [(9, 3)], 1: CAPSULE_RAID}, capsules=[(10, 4)]),
            None,
        ),
    },
}


def loss_with(pattern, replay):
    return next(one for one in losses(replay, Side.RED) if one.finding.pattern is pattern)


@pytest.mark.parametrize(
    ("pattern", "cause"), [(pattern, cause) for pattern in CASES for cause in CASES[pattern]]
)
def test_a_tip_follows_the_cause_and_not_the_symptom(pattern, cause):
    play, expected = CASES[pattern][cause]
    replay = play()
    loss = loss_with(pattern, replay)
    FactCheck(replay, Side.RED).assert_true(loss.finding.sentence)
    assert tips.tip(loss) == (expected.text if expected else "")


def test_every_pattern_has_several_causes_and_every_tip_has_a_case():
    assert all(len(CASES[pattern]) > 1 for pattern in Pattern)
    tested = {tip for causes in CASES.values() for _, tip in causes.values()}
    assert tested >= {tip for own in tips.TIPS.values() for tip in own}


def test_deaths_have_their_price_only_where_kills_score():
    play, tip = CASES[Pattern.EATEN_OFTEN]["walks into a ghost"]
    text = tips.tip(loss_with(Pattern.EATEN_OFTEN, play(rules="points-for-kills")))
    assert text.startswith(tip.text)
    assert "3 points" in text


@pytest.mark.parametrize("rules", ["legacy", "points-for-kills"])
def test_nobody_is_sent_home_where_food_is_not_carried(rules):
    replay = stage({0: [(12, 6), (20, 6)], 2: PATROL}, rules=rules)
    assert not tips.CARRY_HOME.premise(loss_with(Pattern.STUCK, replay))


def test_a_capsule_is_not_blamed_while_both_agents_are_pacmen():
    patterns = {one.finding.pattern for one in losses(AWAY_AND_SCARED(), Side.RED)}
    assert Pattern.CAPSULES not in patterns


@pytest.mark.parametrize(
    ("rules", "is_about_deaths"), [("points-for-kills", True), ("classic", False)]
)
def test_deaths_that_make_up_the_deficit_outrank_lost_time(rules, is_about_deaths):
    ghost = [(12, 7), 25, (22, 7)]  # stays for three kills
    finding = finding_of(stage({0: [(12, 7)], 1: ghost}, 300, rules), Side.RED)
    assert finding
    assert (finding.pattern is Pattern.EATEN_OFTEN) == is_about_deaths


def test_the_terminal_prints_no_empty_line_for_a_missing_tip(capsys):
    replay = stage({0: SHUTTLE, 2: SHUTTLE, 1: GHOST_AT_BORDER})
    finding = finding_of(replay, Side.RED)
    assert finding
    assert finding.tip == ""
    print_summary(replay)
    assert f"{finding.sentence}\n\n\n" not in capsys.readouterr().out
