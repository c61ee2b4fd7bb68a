package io.paceline.consul;

import java.util.concurrent.ThreadFactory;

/** Creates the named daemon threads of this module. */
final class Threads {
  private Threads() {}

  static ThreadFactory daemons(String name) {
    return task -> daemon(name, task);
  }

  static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }
}
