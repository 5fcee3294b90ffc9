/*
 * Fuzzes the text and digest functions with random bytes. Build it with sanitizers.
 *
 *     fuzz SECONDS SEED
 *
 * Each input ends exactly where its allocation ends, so that any overrun is detected.
 */
#include "digest.h"
#include "text.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { LONGEST = 700 };

static void check(int good, const char *what) {
    if (good) return;
    fprintf(stderr, "%s\n", what);
    exit(1);
}

/* Return a random byte, biased towards UTF-8 fragments and line breaks. */
static uint8_t some_byte(void) {
    static const uint8_t often[] = {0, '\n', ' ', 'a', 0x7f, 0x80, 0xbf, 0xc2, 0xc3, 0xc4, 0xe2, 0xff};
    int drawn = rand();
    return drawn % 2 ? often[(size_t)drawn / 2 % sizeof often] : (uint8_t)(drawn >> 8);
}

static void try_bytes(const uint8_t *bytes, size_t size) {
    size_t longer = latin_size(bytes, size);
    char *text = malloc(longer);
    uint8_t *back = malloc(longer);
    latin_encode(bytes, size, text);
    check(characters(text, longer) == size, "a byte is a character");
    check(latin_decode(text, longer, back) == size && !memcmp(back, bytes, size), "bytes come back");
    free(text);
    free(back);
}

static void try_text(const char *text, size_t size) {
    uint8_t *bytes = malloc(size);
    size_t count = latin_decode(text, size, bytes);
    check(count == NO_BYTES || (count <= size && latin_size(bytes, count) == size),
          "what is read is all of a text");
    char words[WORDS];
    last_line(text, size, words);
    check(strlen(words) < WORDS && !strpbrk(words, "\n\r\t"), "words are one line");
    free(bytes);
}

int main(int count, char **words) {
    if (count != 3) return 64;
    clock_t end = clock() + atoi(words[1]) * CLOCKS_PER_SEC;
    srand((unsigned)atoi(words[2]));
    long rounds = 0;
    for (; clock() < end; rounds++) {
        size_t size = (size_t)rand() % LONGEST;
        uint8_t *bytes = malloc(size), drawn[LONGEST];
        char hex[65];
        for (size_t i = 0; i < size; i++) bytes[i] = some_byte();
        try_bytes(bytes, size);
        try_text((const char *)bytes, size);
        if (rounds % 16 == 0) sha256_hex(bytes, size, hex);
        if (rounds % 16 == 0) shake128(bytes, size, drawn, size);
        free(bytes);
    }
    printf("%ld\n", rounds);
    return 0;
}
