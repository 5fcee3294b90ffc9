"""Packages that agents of courses import besides the standard library."""

from __future__ import annotations

# A misspelt name is in no such list.
COMMON_PACKAGES = frozenset(
    {"numpy", "scipy", "pandas", "sklearn", "skimage", "sympy", "networkx", "joblib", "numba"}
    | {"torch", "torchvision", "tensorflow", "keras", "jax", "xgboost", "lightgbm", "gym"}
    | {"gymnasium", "cv2", "PIL", "matplotlib", "statsmodels", "cython"}
)
