/*
 * The CPython 3.14 declarations that numpy needs and that older headers lack. HEADERS_OF is the
 * minor version of the headers that this file extends. Declaring a function twice is harmless.
 */
#ifdef __cplusplus
extern "C" {
#endif

#if HEADERS_OF < 12
#define Py_TPFLAGS_MANAGED_WEAKREF (1UL << 3)
#define Py_TPFLAGS_ITEMS_AT_END (1UL << 23)
#define Py_mod_multiple_interpreters 3
#define Py_MOD_MULTIPLE_INTERPRETERS_NOT_SUPPORTED ((void *)0)
#define Py_MOD_MULTIPLE_INTERPRETERS_SUPPORTED ((void *)1)
#define Py_MOD_PER_INTERPRETER_GIL_SUPPORTED ((void *)2)
#endif

#if HEADERS_OF < 13
/* A guest has only one thread, so locking is unnecessary. */
typedef struct PyMutex { unsigned char bits; } PyMutex;
#define PyMutex_Lock(mutex) ((void)(mutex))
#define PyMutex_Unlock(mutex) ((void)(mutex))
#define Py_BEGIN_CRITICAL_SECTION(object) {
#define Py_END_CRITICAL_SECTION() }
#define Py_BEGIN_CRITICAL_SECTION2(one, two) {
#define Py_END_CRITICAL_SECTION2() }
#define Py_mod_gil 4
#define Py_MOD_GIL_USED ((void *)0)
#define Py_MOD_GIL_NOT_USED ((void *)1)
#define Py_ASNATIVEBYTES_DEFAULTS -1
#define Py_ASNATIVEBYTES_BIG_ENDIAN 0
#define Py_ASNATIVEBYTES_LITTLE_ENDIAN 1
#define Py_ASNATIVEBYTES_NATIVE_ENDIAN 3
#define Py_ASNATIVEBYTES_UNSIGNED_BUFFER 4
#define Py_ASNATIVEBYTES_REJECT_NEGATIVE 8
#define Py_ASNATIVEBYTES_ALLOW_INDEX 16
typedef _PyCFunctionFast PyCFunctionFast;
typedef _PyCFunctionFastWithKeywords PyCFunctionFastWithKeywords;
#endif

/* 3.12 */
PyCodeObject *PyUnstable_Code_NewWithPosOnlyArgs(
    int, int, int, int, int, int, PyObject *, PyObject *, PyObject *, PyObject *, PyObject *,
    PyObject *, PyObject *, PyObject *, PyObject *, int, PyObject *, PyObject *);
PyObject *PyType_FromMetaclass(PyTypeObject *, PyObject *, PyType_Spec *, PyObject *);
PyObject *PyType_GetDict(PyTypeObject *);
PyObject *PyErr_GetRaisedException(void);
void PyErr_SetRaisedException(PyObject *);

/* 3.13 */
PyThreadState *PyThreadState_GetUnchecked(void);
int PyObject_VisitManagedDict(PyObject *, visitproc, void *);
void PyObject_ClearManagedDict(PyObject *);
int PyDict_GetItemRef(PyObject *, PyObject *, PyObject **);
int PyDict_GetItemStringRef(PyObject *, const char *, PyObject **);
int PyDict_ContainsString(PyObject *, const char *);
int PyDict_SetDefaultRef(PyObject *, PyObject *, PyObject *, PyObject **);
int PyDict_Pop(PyObject *, PyObject *, PyObject **);
PyObject *PyList_GetItemRef(PyObject *, Py_ssize_t);
int PyList_Extend(PyObject *, PyObject *);
int PyList_Clear(PyObject *);
int PyWeakref_GetRef(PyObject *, PyObject **);
int PyObject_GetOptionalAttr(PyObject *, PyObject *, PyObject **);
int PyObject_GetOptionalAttrString(PyObject *, const char *, PyObject **);
int PyObject_HasAttrWithError(PyObject *, PyObject *);
int PyObject_HasAttrStringWithError(PyObject *, const char *);
int PyMapping_GetOptionalItem(PyObject *, PyObject *, PyObject **);
int PyMapping_GetOptionalItemString(PyObject *, const char *, PyObject **);
int PyMapping_HasKeyWithError(PyObject *, PyObject *);
int PyMapping_HasKeyStringWithError(PyObject *, const char *);
int PyModule_Add(PyObject *, const char *, PyObject *);
PyObject *PyImport_AddModuleRef(const char *);
Py_hash_t Py_HashPointer(const void *);
Py_hash_t PyObject_GenericHash(PyObject *);
int PyLong_AsInt(PyObject *);
Py_ssize_t PyLong_AsNativeBytes(PyObject *, void *, Py_ssize_t, int);
PyObject *PyLong_FromNativeBytes(const void *, size_t, int);
PyObject *PyLong_FromUnsignedNativeBytes(const void *, size_t, int);
int PyUnicode_EqualToUTF8(PyObject *, const char *);
int PyUnicode_EqualToUTF8AndSize(PyObject *, const char *, Py_ssize_t);
PyObject *Py_GetConstant(unsigned int);
PyObject *Py_GetConstantBorrowed(unsigned int);

/* 3.14 */
int PyLong_IsNegative(PyObject *);
int PyLong_IsPositive(PyObject *);
int PyLong_IsZero(PyObject *);
int PyUnicode_Equal(PyObject *, PyObject *);
int PyUnstable_Object_EnableDeferredRefcount(PyObject *);
int PyUnstable_Object_IsUniqueReferencedTemporary(PyObject *);
int PyUnstable_Object_IsUniquelyReferenced(PyObject *);

#ifdef __cplusplus
}
#endif
