"""Form fields for numbers that accept a point or a comma as the decimal separator.

The fields are rendered as text inputs. In `<input type="number">` a browser drops a separator that
its language does not use, so `12,5` would reach the server as 125.
"""

from __future__ import annotations

from decimal import Decimal
from typing import Any

from django import forms

from tournament.core.number_parsing import as_thousands, format_number, parse_number


class _NumberText(forms.IntegerField):
    widget = forms.TextInput
    input_mode = "decimal"

    def widget_attrs(self, widget: forms.Widget) -> dict[str, Any]:
        limit = {} if self.max_value is None else {"data-max": self.max_value}
        return {"inputmode": self.input_mode, "autocomplete": "off", **limit}

    def normalise(self, value: Any) -> Any:
        """Convert a typed number to the notation that Django parses. Other values are kept."""
        if not isinstance(value, str) or (number := parse_number(value)) is None:
            return value
        if (large := as_thousands(value.strip())) is not None:
            number = self.resolve(value.strip(), number, large)
        return format_number(number)

    def resolve(self, text: str, small: Decimal, large: Decimal) -> Decimal:
        """Interpret text like `1.200`, which can mean 1.2 (`small`) or 1200 (`large`).

        Return `small`, except in two ambiguous cases that raise `ValidationError`:

        - The text contains a comma.
        - The text ends in 0, and `large` does not exceed the field's maximum.
        """
        limit: Any = self.max_value
        could_be_large = text.endswith("0") and (limit is None or large <= limit)
        if "," in text or could_be_large:
            raise forms.ValidationError(
                "%(text)s is ambiguous. Enter %(small)s or %(large)s.",
                code="ambiguous",
                params={"text": text, "small": format_number(small), "large": large},
            )
        return small


class DecimalField(_NumberText, forms.DecimalField):
    def to_python(self, value: Any) -> Any:
        return super().to_python(self.normalise(value))

    def prepare_value(self, value: Any) -> Any:
        return format_number(value) if isinstance(value, Decimal) else value


class FloatField(_NumberText, forms.FloatField):
    def to_python(self, value: Any) -> Any:
        return super().to_python(self.normalise(value))

    def prepare_value(self, value: Any) -> Any:
        return f"{value:.15g}" if isinstance(value, float) else value


class IntegerField(_NumberText):
    """An integer field that rejects `2,5` instead of reading 25. `1,200` and `1.200` mean 1200."""

    input_mode = "numeric"

    def to_python(self, value: Any) -> Any:
        return super().to_python(self.normalise(value))

    def resolve(self, text: str, small: Decimal, large: Decimal) -> Decimal:
        return large
