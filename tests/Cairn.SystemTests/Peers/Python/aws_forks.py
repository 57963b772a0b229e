"""Runs many command lines of the AWS CLI quickly: it imports the CLI once, and forks for each line.

Start it with the CLI's own Python and a command line that changes nothing. Each line of input is a JSON object with the arguments,
the environment, the working folder and the files of the three standard streams. Each line of output is an exit code.
"""

import functools
import gc
import json
import os
import sys
import time
import warnings
from typing import Any

import awscli.clidriver
from botocore.loaders import JSONFileLoader, Loader  # The import above provides this package.


def run(request: dict[str, Any]) -> int:
    models = os.environ["AWS_DATA_PATH"]
    os.environ.clear()
    os.environ.update(request["environment"], AWS_DATA_PATH=models)
    time.tzset()
    os.chdir(request["folder"])
    for descriptor, path in enumerate(request["streams"]):
        os.dup2(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC if descriptor else os.O_RDONLY), descriptor)
    sys.argv[1:] = request["arguments"]
    try:
        return int(awscli.clidriver.main() or 0)
    except SystemExit as stop:
        return int(stop.code or 0)
    finally:
        sys.stdout.flush()
        sys.stderr.flush()


def main() -> None:
    # Most of a run is spent on imports and on parsing the API models. The command line of this script does both once.
    JSONFileLoader.load_file = staticmethod(functools.cache(JSONFileLoader().load_file))
    Loader.list_available_services = staticmethod(functools.cache(Loader().list_available_services))
    awscli.clidriver.create_clidriver().main(sys.argv[1:])
    gc.freeze()

    # The only other thread is the idle logger of the AWS Common Runtime, which a child does not need.
    warnings.filterwarnings("ignore", ".*multi-threaded")
    print("ready", flush=True)
    for line in os.fdopen(os.dup(0)):
        if (child := os.fork()) == 0:
            code = 255
            try:
                code = run(json.loads(line))
            finally:
                os._exit(code)
        print(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]), flush=True)


if __name__ == "__main__":
    main()
