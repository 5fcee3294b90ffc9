"""Store conformance tests for devices, account keys, app versions and public files."""

from __future__ import annotations

import pytest

from pymw_bridge.boinc.rows import AppFile
from tests.pymw_bridge.boinc.store.conformance.base import ODD_TEXTS, StoreTestBase


class DeviceAndAppTests(StoreTestBase):
    def test_an_account_key_finds_its_device(self, store, make_device):
        anns, anns_key = make_device("ann")
        bobs, bobs_key = make_device("bob")
        assert store.device(anns_key) == anns
        assert store.device(bobs_key) == bobs
        assert anns.owner != bobs.owner
        assert (anns.owner_name, anns.admitted, anns.credit) == ("ann", True, 0.0)

    def test_two_devices_of_a_person_have_one_owner(self, make_device):
        (one, one_key), (other, other_key) = make_device("ann"), make_device("ann")
        assert one.owner == other.owner
        assert (one.id, one_key) != (other.id, other_key)

    @pytest.mark.parametrize(
        "key", ["", "0" * 40, "f" * 32, "x_y", *ODD_TEXTS, "\udcff", "a" * 9999]
    )
    def test_an_unknown_account_key_finds_no_device(self, store, make_device, key):
        make_device("ann")
        assert store.device(key) is None

    def test_a_nearly_correct_key_finds_no_device(self, store, make_device):
        _, key = make_device("ann")
        changed = key[:-1] + ("0" if key[-1] != "0" else "1")
        assert store.device(changed) is None
        assert store.device(key[:-1]) is None
        assert store.device(key + "0") is None

    def test_a_revoked_account_key_finds_no_device(self, store, make_device, revoke):
        device, key = make_device("ann")
        _, other_key = make_device("ann")
        revoke(device)
        assert store.device(key) is None
        assert store.device(other_key) is not None

    def test_app_versions_are_ordered_by_platform_then_newest_first(self, store, world):
        old, new = world.app_version(99), world.app_version(102)
        arm = world.app_version(101, "aarch64-unknown-linux-gnu")
        world.app_version(103, "windows_x86_64")
        world.app_version(104, deprecated=True)
        pc, pi = "x86_64-pc-linux-gnu", "aarch64-unknown-linux-gnu"
        assert store.app_versions([pi, pc]) == [arm, new, old]
        assert store.app_versions([pc, "i686-pc-linux-gnu", pi]) == [new, old, arm]
        assert store.app_versions([pc, pc]) == [new, old]
        assert store.app_versions([]) == []
        assert store.app_versions(ODD_TEXTS) == []

    def test_an_app_version_is_published_only_once(self, store, world):
        first = world.app_version(100)
        with pytest.raises(ValueError, match="100"):
            world.app_version(100)
        other_app = world.app_version(100, app_name="other")
        assert first.id != other_app.id
        assert store.app_versions([first.platform]) == [first, other_app]

    def test_an_app_version_keeps_every_file_in_order(self, store, world):
        files = (
            AppFile("worker_é", "1" * 64, "2" * 32, 10, "aa\nbb\n.\n", main_program=True),
            AppFile("library", "3" * 64, "4" * 32, 2**33, "cc\n.\n", open_name="libs/one"),
        )
        version = world.app_version(files=files)
        assert store.app_versions([version.platform]) == [version]

    def test_files_of_app_versions_are_public_even_when_deprecated(self, store, world):
        version = world.app_version(deprecated=True)
        file = version.files[0]
        found = store.public_file(file.name)
        assert (found.name, found.sha256, found.md5, found.nbytes, found.private) == (
            *(file.name, file.sha256, file.md5, file.nbytes),
            False,
        )

    def test_input_files_are_public_unless_they_are_private(self, store, world):
        shared, secret = world.file(sticky=True, open_name="image"), world.file(private=True)
        world.workunits(2, files=(shared, secret))
        assert store.public_file(shared.name) == shared
        assert store.public_file(secret.name) is None

    @pytest.mark.parametrize("name", ["", "nothing", "../keys/secret", *ODD_TEXTS])
    def test_an_unknown_name_is_not_a_public_file(self, store, world, name):
        world.workunit()
        world.app_version()
        assert store.public_file(name) is None
