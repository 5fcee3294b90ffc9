"""Operations that change volunteers, devices, hosts, workunits and app releases.

Each module covers one subject. Start reading at `people` for admission, or at `hosts` for trust.
"""
