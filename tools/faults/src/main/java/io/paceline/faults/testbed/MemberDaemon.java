package io.paceline.faults.testbed;

import io.paceline.faults.history.Observer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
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
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx96m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-XX:+ExitOnOutOfMemoryError", "-XX:-UsePerfData"));
    command.addAll(List.of(arguments));
    return command;
  }
}
