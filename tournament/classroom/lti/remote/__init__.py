"""Everything that uses `pylti1p3next` or sends requests to a platform.

Call `errors.require_library` before you import one of these modules.
"""
