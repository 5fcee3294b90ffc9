"""Made-up names from many languages, and the ways in which people type them."""

import unicodedata

# Each word as it is written, and then as it is typed on a keyboard without its letters.
GIVEN = """Łukasz/Lukasz Søren/Soren/Soeren Đorđe/Dorde/Djordje Þórður/Thordur Åse/Ase/Aase
    Jürgen/Jurgen/Juergen İlkay/Ilkay Ægir/Aegir Ħaġar/Hagar Thị/Thi Ștefan/Stefan Kɔfi/Kofi
    Ɗanjuma/Danjuma Keʻala/Keala/Ke'ala Áŋŋel/Annel Lœtitia/Loetitia Ἑλένη/Ελενη Фёдор/Федор
    مُحَمَّد/محمد שָׂרָה/שרה राम 민준 ｻｸﾗ/サクラ Zoë/Zoe علی/علي"""  # noqa: RUF001
FAMILY = """Wójcik/Wojcik Bjørnstad/Bjornstad/Bjoernstad Weiß/Weiss Yıldız/Yildiz Nguyễn/Nguyen
    Dvořák/Dvorak Məmmədov/Memmedov/Mammadov O’Brien/O'Brien/OBrien Núñez/Nunez Erdős/Erdos
    Bērziņš/Berzins Ƙano/Kano Ruoŧŧa/Ruotta Ọláyínká/Olayinka Saint-Exupéry/SaintExupery
    Müller/Muller/Mueller Παππάς/ΠΑΠΠΑΣ Ёлкин/Елкин शर्मा 김 王 ゴトウ แก้ว Đặng/Dang
    کریمی/كريمي"""  # noqa: RUF001


def people(chance, count):
    """Return the spellings of each person's given and family name. Nobody shares a word."""
    columns = (chance.sample(words.split(), count) for words in (GIVEN, FAMILY))
    return [(given.split("/"), family.split("/")) for given, family in zip(*columns, strict=True)]


def typed(chance, spellings):
    text = chance.choice([str, str.lower, str.upper])(chance.choice(spellings))
    return unicodedata.normalize(chance.choice(["NFC", "NFD"]), text)
