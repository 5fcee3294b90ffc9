"""The summary of a grade export, above the button that downloads the file."""

from __future__ import annotations

from dataclasses import dataclass

from django.template.defaultfilters import floatformat

from tournament.classroom.grades.platform_export.export import Export
from tournament.core.plurals import counted


@dataclass(frozen=True)
class ExportPreview:
    export: Export

    @property
    def headline(self) -> str:
        export = self.export
        unit = (
            "as a percentage" if export.as_percent else f"out of {floatformat(export.out_of, -2)}"
        )
        return f"{len(export.filled)} of {counted(len(export.rows), 'row')} will get a grade {unit}"

    @property
    def notes(self) -> str:
        notes = [self.export.example]
        if self.export.filled and not self.export.overwritten:
            notes.append("No existing grades in your file will be overwritten.")
        if kept := self.export.kept_comments:
            notes.append(f"Existing comments are kept ({counted(kept, 'row')}).")
        return " ".join(filter(None, notes))
