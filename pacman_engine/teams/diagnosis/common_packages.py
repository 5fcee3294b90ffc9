"""Names of the third-party packages that students' agents commonly import."""

from __future__ import annotations

# Used to distinguish a real package from a misspelt module name.
COMMON_PACKAGES = frozenset(
    {"numpy", "scipy", "pandas", "sklearn", "skimage", "sympy", "networkx", "joblib", "numba"}
    | {"torch", "torchvision", "tensorflow", "keras", "jax", "xgboost", "lightgbm", "gym"}
    | {"gymnasium", "cv2", "PIL", "matplotlib", "statsmodels", "cython"}
)
NEED_THREADS = frozenset({"tensorflow", "tf_keras", "jax", "jaxlib"})
"""Packages that crash without threads, whatever their settings. No isolated backend offers them."""
