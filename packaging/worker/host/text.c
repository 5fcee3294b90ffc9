#include "text.h"

size_t latin_size(const uint8_t *bytes, size_t count) {
    size_t size = count;
    for (size_t i = 0; i < count; i++) size += bytes[i] >> 7;
    return size;
}

void latin_encode(const uint8_t *bytes, size_t count, char *text) {
    for (size_t i = 0; i < count; i++) {
        if (bytes[i] < 0x80) {
            *text++ = (char)bytes[i];
        } else {
            *text++ = (char)(0xc0 | bytes[i] >> 6);
            *text++ = (char)(0x80 | (bytes[i] & 0x3f));
        }
    }
}

size_t characters(const char *text, size_t size) {
    size_t length = 0;
    for (size_t i = 0; i < size; i++) length += ((uint8_t)text[i] & 0xc0) != 0x80;
    return length;
}

size_t latin_decode(const char *text, size_t size, uint8_t *bytes) {
    size_t count = 0;
    for (size_t i = 0; i < size; i++) {
        uint8_t first = (uint8_t)text[i];
        if (first >= 0x80) {
            if ((first != 0xc2 && first != 0xc3) || i + 1 == size) return NO_BYTES;
            uint8_t second = (uint8_t)text[++i];
            if (second >> 6 != 2) return NO_BYTES;
            first = (uint8_t)(first << 6 | (second & 0x3f));
        }
        bytes[count++] = first;
    }
    return count;
}

static int is_visible(char c) { return c > ' ' && c < 127; }

void last_line(const char *text, size_t size, char message[WORDS]) {
    while (size && !is_visible(text[size - 1])) size--;
    size_t start = size, count = 0;
    while (start && text[start - 1] != '\n') start--;
    while (start < size && !is_visible(text[start])) start++;
    while (start < size && count < WORDS - 1) {
        char c = text[start++];
        message[count++] = is_visible(c) || c == ' ' ? c : '?';
    }
    message[count] = 0;
}
