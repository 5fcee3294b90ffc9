/*
 * This file compiles only if the patched headers match the sandbox's interpreter. Each size is
 * the type's __basicsize__, as reported by the interpreter in a runtime image.
 */
#include <Python.h>

#define FITS(type, size) _Static_assert(sizeof(type) == (size), #type " is of another size")

FITS(PyObject, 8);
FITS(PyHeapTypeObject, 468);
FITS(PyUnicodeObject, 32);
FITS(PyTupleObject, 16 + sizeof(PyObject *));
FITS(PyFloatObject, 16);
FITS(PyComplexObject, 24);
FITS(PyListObject, 20);
FITS(PySliceObject, 20);
FITS(PyCFunctionObject, 28);
