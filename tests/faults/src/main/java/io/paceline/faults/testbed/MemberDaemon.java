package io.paceline.faults.testbed;

import io.paceline.testing.ChildProcess;
import java.io.IOException;
import java.util.List;

/** A JVM with a Paceline member: an agent, or an application that embeds the library. */
interface MemberDaemon extends Machine.Daemon, Registrar, Lookup {
  int HEAP_MIB = 96;

  /** Asks for a service only so that the member caches something about it. */
  default void touch(String service) throws IOException {
    find(service);
  }

  /** The live heap, after a full collection. */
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
