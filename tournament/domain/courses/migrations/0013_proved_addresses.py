from typing import Any

from django.contrib.auth.hashers import UNUSABLE_PASSWORD_PREFIX
from django.db import migrations

from tournament.core.database.fields import ExactField

BATCH = 500


def fill(apps: Any, schema_editor: object) -> None:
    """Mark the addresses that stored data proves, and then the links that rest on any other."""
    users = apps.get_model("accounts", "User").objects
    enrolments = apps.get_model("courses", "Enrolment").objects
    identities = apps.get_model("accounts", "Identity").objects
    merged = set(apps.get_model("agents", "MergedAccount").objects.values_list("person", flat=True))
    people = list(enrolments.filter(user__is_active=True).select_related("user").order_by("pk"))
    # Without a password, nobody can change the address that a university or a platform sent.
    without_password = users.filter(password__startswith=UNUSABLE_PASSWORD_PREFIX)
    external = without_password.filter(pk__in=identities.values("user"))
    never_typed = set(external.values_list("pk", flat=True))
    proved = set(never_typed)
    launches = set(identities.filter(provider__startswith="lti:").values_list("user", "uid"))
    for one in people:
        # Only an entry that began with a placeholder has an inviter, and a launch copies the
        # platform's details only to an enrolment that is not on the roster.
        was_launched = not one.on_roster and (one.user_id, one.lti_id) in launches
        if one.email == one.user.email and (one.invited_by_id or was_launched):
            proved.add(one.user_id)
    keys = sorted(proved)
    for start in range(0, len(keys), BATCH):
        users.filter(pk__in=keys[start : start + BATCH]).update(email_is_proved=True)

    owners = [one.course_id for one in people if one.role == "owner"]
    for one in people:
        is_proved = one.user_id in proved
        was_merged_by_staff = one.token and one.pk in merged
        was_imported = one.on_roster and not one.invited_by_id and not was_merged_by_staff
        is_only_owner = one.role == "owner" and owners.count(one.course_id) == 1
        if is_only_owner or one.user_id in never_typed:
            continue
        if was_imported and one.email and not (is_proved and one.email == one.user.email):
            one.unproved_email = one.email
        elif one.role != "student" and not is_proved and not one.user.email.endswith(".invalid"):
            one.unproved_email = one.user.email
    marked = [one for one in people if one.unproved_email]
    enrolments.bulk_update(marked, ["unproved_email"], BATCH)


class Migration(migrations.Migration):
    dependencies = [
        ("courses", "0012_private_by_default"),
        ("accounts", "0007_proved_addresses"),
        ("agents", "0013_merged_account"),
    ]

    operations = [
        migrations.AddField(
            model_name="enrolment",
            name="unproved_email",
            field=ExactField(db_default="", default="", editable=False, max_length=254),
        ),
        migrations.RunPython(fill, migrations.RunPython.noop, atomic=True),
    ]
