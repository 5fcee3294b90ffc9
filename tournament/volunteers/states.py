"""Django choices for the states of workunits and results, pairing BOINC's numbers with labels.

`pymw_bridge.boinc.states` defines the numbers and documents their meaning.
"""

from __future__ import annotations

from django.db import models

from pymw_bridge.boinc import states as boinc


class ServerState(models.IntegerChoices):
    INACTIVE = boinc.ServerState.INACTIVE.value, "Inactive"
    UNSENT = boinc.ServerState.UNSENT.value, "Unsent"
    IN_PROGRESS = boinc.ServerState.IN_PROGRESS.value, "In progress"
    OVER = boinc.ServerState.OVER.value, "Over"


class Outcome(models.IntegerChoices):
    INIT = boinc.Outcome.INIT.value, "None yet"
    SUCCESS = boinc.Outcome.SUCCESS.value, "Success"
    COULDNT_SEND = boinc.Outcome.COULDNT_SEND.value, "Could not be sent"
    CLIENT_ERROR = boinc.Outcome.CLIENT_ERROR.value, "Computation error"
    NO_REPLY = boinc.Outcome.NO_REPLY.value, "No reply"
    DIDNT_NEED = boinc.Outcome.DIDNT_NEED.value, "Not needed"
    VALIDATE_ERROR = boinc.Outcome.VALIDATE_ERROR.value, "Unreadable"
    CLIENT_DETACHED = boinc.Outcome.CLIENT_DETACHED.value, "Detached"


class ValidateState(models.IntegerChoices):
    INIT = boinc.ValidateState.INIT.value, "Not yet checked"
    VALID = boinc.ValidateState.VALID.value, "Valid"
    INVALID = boinc.ValidateState.INVALID.value, "Invalid"
    NO_CHECK = boinc.ValidateState.NO_CHECK.value, "Not checked"
    INCONCLUSIVE = boinc.ValidateState.INCONCLUSIVE.value, "Inconclusive"
    TOO_LATE = boinc.ValidateState.TOO_LATE.value, "Too late"


class ClientState(models.IntegerChoices):
    NEW = boinc.ClientState.NEW.value, "New"
    FILES_DOWNLOADING = boinc.ClientState.FILES_DOWNLOADING.value, "Downloading"
    FILES_DOWNLOADED = boinc.ClientState.FILES_DOWNLOADED.value, "Downloaded"
    COMPUTE_ERROR = boinc.ClientState.COMPUTE_ERROR.value, "Computation error"
    FILES_UPLOADING = boinc.ClientState.FILES_UPLOADING.value, "Uploading"
    FILES_UPLOADED = boinc.ClientState.FILES_UPLOADED.value, "Uploaded"
    ABORTED = boinc.ClientState.ABORTED.value, "Aborted"
    UPLOAD_FAILED = boinc.ClientState.UPLOAD_FAILED.value, "Upload failed"


class AssimilateState(models.IntegerChoices):
    INIT = boinc.AssimilateState.INIT.value, "Under way"
    READY = boinc.AssimilateState.READY.value, "Ready"
    DONE = boinc.AssimilateState.DONE.value, "Handed over"


class FileDeleteState(models.IntegerChoices):
    INIT = boinc.FileDeleteState.INIT.value, "Needed"
    READY = boinc.FileDeleteState.READY.value, "May go"
    DONE = boinc.FileDeleteState.DONE.value, "Gone"
    ERROR = boinc.FileDeleteState.ERROR.value, "Could not be deleted"


class Reach(models.IntegerChoices):
    TRUSTED = boinc.Reach.TRUSTED.value, "Trusted hosts"
    VOLUNTEERS = boinc.Reach.VOLUNTEERS.value, "Volunteers"
