"""Connection of a course to a learning platform, such as Moodle or Canvas, through LTI 1.3.

The operator registers a platform (`platforms`). A user's click there is a launch (`launches`),
which connects a section (`connections`) or signs someone in (`accounts`). `sections` knows who is
in which section, and `roster` feeds the roster import. `grade_plan` previews grades, `transfers`
queues them for `sender`, and `status` reports which of today's grades are in the platform, from the
record that `read_back` corrects. `notifications` tells staff about the missing ones.

The `lti` extra is optional. Only the modules in `remote` import it, and they are imported on use.
"""
