/* Helpers for strings that come from guests, files and libraries. */
#pragma once
#include <stddef.h>
#include <stdint.h>

/*
 * Binary data is passed into and out of the sandbox as a UTF-8 string in which each byte is one
 * character up to U+00FF.
 */
size_t latin_size(const uint8_t *bytes, size_t count); /* size of the encoded string */
void latin_encode(const uint8_t *bytes, size_t count, char *text);

#define NO_BYTES SIZE_MAX
/*
 * Decode a string into `bytes`, which needs space for `size` bytes. Return the number of bytes,
 * or NO_BYTES if a character is invalid or above U+00FF.
 */
size_t latin_decode(const char *text, size_t size, uint8_t *bytes);
size_t characters(const char *text, size_t size);

/* Buffer size for an error message, which is one line of printable ASCII. */
enum { WORDS = 300 };
void last_line(const char *text, size_t size, char message[WORDS]);
