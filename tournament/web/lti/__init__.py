"""The pages for learning platforms, whose logic is in `tournament.classroom.lti`.

`endpoints` are the URLs that a platform knows. After a launch, `account_views` signs the user in or
`course_views` connects a course. `grade_views` sends grades, and `web.rosters` syncs the roster.
"""
