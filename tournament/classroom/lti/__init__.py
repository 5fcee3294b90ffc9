"""Connection of a course to a learning platform, such as Moodle or Canvas, through LTI 1.3.

The operator registers a platform (`platforms`). A user's click there is a launch (`launches`),
which connects a course (`connections`) or signs someone in (`accounts`). `roster` feeds the roster
import, and `transfers` sends the grades that `grade_plan` has previewed.

The `lti` extra is optional. Only the modules in `remote` import it, and they are imported on use.
"""
