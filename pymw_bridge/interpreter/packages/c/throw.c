/* The interpreter's C++ library has no exceptions, so throwing one terminates the guest. */
void *__cxa_allocate_exception(unsigned long size)
{
    (void)size;
    __builtin_trap();
}

void __cxa_throw(void *exception, void *type, void (*destroy)(void *))
{
    (void)exception;
    (void)type;
    (void)destroy;
    __builtin_trap();
}
