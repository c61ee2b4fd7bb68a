package io.paceline.faults.testbed;

import io.paceline.testing.ChildProcess;
import java.io.IOException;
import java.util.List;

/** A JVM that runs a Paceline member, either as an agent or embedded in an application. */
interface MemberDaemon extends Machine.Daemon, Registrar, Lookup {
  int HEAP_MIB = 96;

  /** Queries a service just to populate the member's caches. */
  default void touch(String service) throws IOException {
    find(service);
  }

  /** Runs a step while the application, if there is one, occupies the member's idle threads. */
  default void withBusyThreads(Machine.Step meanwhile) throws IOException {
    meanwhile.run();
  }

  /** Returns the live heap size in KiB after a full GC. */
  long heapKib() throws IOException;

  /** Returns the command line for a JVM with a small heap and minimal JIT compilation. */
  static List<String> java(int heapMib, String... arguments) {
    List<String> command =
        ChildProcess.java(
            "-Xmx" + heapMib + "m", "-XX:+ExitOnOutOfMemoryError", "-XX:-UsePerfData");
    command.addAll(List.of(arguments));
    return command;
  }
}
