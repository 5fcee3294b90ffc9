"""The WebAssembly runtime images in which agents run, and the engine versions that they contain.

Start with `images`, which finds and builds this engine's image. `pinned` finds the exact runtime
that a job or replay requires, and `versions` has the settings of older images. Inside an image,
`in_image/runtime_stub` replaces this file, so code that runs there must not import `images`.
"""

from pacman_engine.runtime.images import current_image, find_image, images_folder, recipe, store
from pymw_bridge.interpreter.constants import FUEL_PER_SECOND
from pymw_bridge.interpreter.constants import WASMTIME as WASMTIME_VERSION
from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.images import Image

__all__ = [
    "FUEL_PER_SECOND",
    "WASMTIME_VERSION",
    "Image",
    "ImageError",
    "current_image",
    "find_image",
    "images_folder",
    "recipe",
    "store",
]
