"""The client's side of BOINC's file upload protocol, for scripted clients."""

from __future__ import annotations

from pymw_bridge.boinc.protocol.upload import MAX_HEADER_BYTES, Upload, UploadReply, UploadStatus
from pymw_bridge.boinc.protocol.xml_reader import MAX_EXACT_INT, Limits, parse
from pymw_bridge.boinc.protocol.xml_writer import MAX_MESSAGE_BYTES, XmlWriter


def read_upload_reply(body: bytes) -> UploadReply:
    """Parse an upload reply. An invalid status is treated as TRANSIENT."""
    root = parse(body, "data_server_reply", limits=Limits(nbytes=MAX_HEADER_BYTES, tags=200))
    size = root.integer_of("file_size", -1, maximum=MAX_EXACT_INT)
    status = root.integer_of("status", UploadStatus.TRANSIENT, minimum=-1, maximum=1)
    return UploadReply(
        status=UploadStatus(status),
        file_size=None if size < 0 else size,
        message=root.text_of("message", max_bytes=MAX_MESSAGE_BYTES),
    )


def write_size_query(name: str) -> bytes:
    """Return a request for the uploaded size of a file."""
    out = XmlWriter()
    with out.element("data_server_request"):
        _client_version(out)
        out.name("get_file_size", name)
    return bytes(out)


def write_upload_header(upload: Upload) -> bytes:
    """Return the header that a client sends before a file's bytes. No closing tags follow them."""
    out = XmlWriter()
    _client_version(out)
    info = XmlWriter()
    with info.element("file_info"):
        info.name("name", upload.name)
        info.raw("xml_signature", "")
        info.integer("max_nbytes", upload.max_nbytes)
    info.integer("nbytes", upload.nbytes)
    info.name("md5_cksum", upload.md5)
    info.integer("offset", upload.offset)
    start = b"<data_server_request>\n" + bytes(out)
    return start + b"<file_upload>\n" + bytes(info) + b"<data>\n"


def _client_version(out: XmlWriter) -> None:
    out.integer("core_client_major_version", 7)
    out.integer("core_client_minor_version", 20)
    out.integer("core_client_release", 5)
