/* A minimal version of a Windows DLL that Wine 8 lacks, with only what wasmtime needs. */
__declspec(dllimport) unsigned char SystemFunction036(void *data, unsigned long size); /* RNG */
__declspec(dllexport) int ProcessPrng(unsigned char *data, unsigned long long size) {
    return SystemFunction036(data, (unsigned long)size);
}
int DllMain(void *module, unsigned long reason, void *nothing) {
    (void)module, (void)reason, (void)nothing;
    return 1;
}
