package io.paceline.benchmarks.calls;

import io.paceline.testing.ChildProcess;

/** An instance of a service. It keeps its port when it is restarted. */
record ServerProcess(ChildProcess process, int port) {}
