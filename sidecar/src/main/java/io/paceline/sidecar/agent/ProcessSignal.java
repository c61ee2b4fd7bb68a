package io.paceline.sidecar.agent;

import java.lang.reflect.Proxy;
import org.slf4j.LoggerFactory;

/**
 * A signal whose default, to end the JVM, the agent replaces. The JDK has no public API for
 * signals. {@code sun.misc.Signal} is used by reflection, because javac warns of it and warnings
 * are errors. Where it is missing, the default stays.
 */
public enum ProcessSignal {
  HUP,
  INT,
  TERM;

  /** Runs the action on a new thread for each such signal. It replaces an earlier action. */
  public void handle(Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object proxy =
          Proxy.newProxyInstance(
              handler.getClassLoader(),
              new Class<?>[] {handler},
              (self, method, arguments) -> {
                if (method.getName().equals("handle")) {
                  action.run();
                }
                return null;
              });
      Object named = signal.getConstructor(String.class).newInstance(name());
      signal.getMethod("handle", signal, handler).invoke(null, named, proxy);
    } catch (ReflectiveOperationException | RuntimeException e) {
      LoggerFactory.getLogger(ProcessSignal.class).debug("no SIG{} on this platform", this, e);
    }
  }
}
