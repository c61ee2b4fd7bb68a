package io.paceline.benchmarks.calls;

import io.paceline.testing.ChildProcess;

/** A service instance that keeps the same port across restarts. */
record ServerProcess(ChildProcess process, int port) {}
