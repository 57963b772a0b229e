#!/usr/bin/env python3
"""Runs the mock cluster of the Kafka client that a Cairn build contains, and prints its address.

The mock creates a topic with four partitions when a producer first uses it. Unlike the mock in Debian's kcat,
it has a controller and topic IDs, as a real cluster does.
"""

import argparse
import ctypes
import platform
import signal
from pathlib import Path

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("cairn", type=Path, help="the path of the cairn executable")
folder = parser.parse_args().cairn.resolve().parent
name = "centos8-librdkafka.so" if platform.machine() == "x86_64" else "librdkafka.so"
path = next(folder.rglob(name), None)
if path is None:
    parser.error(f"{folder} does not contain {name}")

kafka = ctypes.CDLL(str(path))
kafka.rd_kafka_new.restype = ctypes.c_void_p
kafka.rd_kafka_mock_cluster_new.restype = ctypes.c_void_p
kafka.rd_kafka_mock_cluster_bootstraps.restype = ctypes.c_char_p
client = ctypes.c_void_p(kafka.rd_kafka_new(0, None, None, ctypes.c_size_t(0)))
cluster = ctypes.c_void_p(kafka.rd_kafka_mock_cluster_new(client, 1))
kafka.rd_kafka_mock_set_controller_id(cluster, 1)
print(kafka.rd_kafka_mock_cluster_bootstraps(cluster).decode(), flush=True)
signal.signal(signal.SIGINT, signal.SIG_DFL)
signal.pause()
