package io.paceline.faults.testbed;

import io.paceline.faults.history.Observer;
import io.paceline.testing.ChildProcess;
import java.io.IOException;
import java.util.List;

/** A JVM with a Paceline member: an agent, or an application that embeds the library. */
interface MemberDaemon extends Machine.Daemon, Registrar, Lookup {
  /** The API that {@link #find} uses. Every member serves DNS as well. */
  Observer.Api api();

  /** Asks for a service only so that the member caches something about it. */
  default void touch(String service) throws IOException {
    find(service);
  }

  /** The live heap, after a full collection. */
  long heapKib() throws IOException;

  /** The command of a small JVM that compiles little. */
  static List<String> java(String... arguments) {
    List<String> command =
        ChildProcess.java("-Xmx96m", "-XX:+ExitOnOutOfMemoryError", "-XX:-UsePerfData");
    command.addAll(List.of(arguments));
    return command;
  }
}
