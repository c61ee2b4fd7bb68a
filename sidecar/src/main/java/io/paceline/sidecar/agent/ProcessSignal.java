package io.paceline.sidecar.agent;

import com.sun.jna.NativeLibrary;
import com.sun.jna.Pointer;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.slf4j.LoggerFactory;

/**
 * A signal that the agent handles instead of letting it terminate the JVM. The JDK has no public
 * API for signals. {@code sun.misc.Signal} is used by reflection, because javac warns about direct
 * use and the build treats warnings as errors. If that class is missing, the default behavior
 * applies.
 */
public enum ProcessSignal {
  HUP(1),
  INT(2),
  TERM(15);

  /** The signal number, which is the same on every Unix. */
  private final int number;

  ProcessSignal(int number) {
    this.number = number;
  }

  /**
   * Installs an action that runs on a new thread each time this signal arrives, replacing any
   * previous action.
   */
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
      Method handle = signal.getMethod("handle", signal, handler);
      Object before = handle.invoke(null, named, proxy);
      if (handler.getField("SIG_IGN").get(null).equals(before)) {
        stopIgnoring();
        handle.invoke(null, named, proxy);
      }
    } catch (ReflectiveOperationException | RuntimeException e) {
      LoggerFactory.getLogger(ProcessSignal.class).debug("no SIG{} on this platform", this, e);
    }
  }

  /**
   * Restores the default disposition of an ignored signal, because the JVM (unlike Go) will not
   * install a handler for a signal that is ignored. This affects SIGINT when a shell script starts
   * the agent in the background, and SIGHUP under nohup.
   */
  private void stopIgnoring() {
    try {
      NativeLibrary.getProcess()
          .getFunction("signal")
          .invokePointer(new Object[] {number, Pointer.NULL});
    } catch (LinkageError e) {
      LoggerFactory.getLogger(ProcessSignal.class)
          .warn(
              "the agent cannot receive SIG{}, because its parent process has disabled it; start it without nohup or a shell's &",
              this);
    }
  }
}
