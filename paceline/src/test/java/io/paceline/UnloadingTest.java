package io.paceline;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.gossip.cluster.GossipProfile;
import io.paceline.internal.wiring.PacelineInternals;
import io.paceline.testing.Interop;
import java.io.File;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deploys and undeploys an application the way a servlet container does. This runs in a separate
 * JVM, because shared JDK threads retain the class loader of whichever code starts them first.
 */
class UnloadingTest {
  @TempDir Path directory;

  @Test
  @Interop // takes seconds in a JVM of its own
  void close_leaves_no_thread_and_the_class_loader_is_collected() throws Exception {
    Path output = directory.resolve("output");
    Process container =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:SoftRefLRUPolicyMSPerMB=0",
                "-Dio.netty.jfr.enabled=false",
                "-cp",
                System.getProperty("java.class.path"),
                Container.class.getName(),
                directory.resolve("data").toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      boolean exited = container.waitFor(5, TimeUnit.MINUTES);
      assertThat(Files.readString(output))
          .contains("not daemons: []", "threads left: []", "collected: true");
      assertThat(exited).isTrue();
    } finally {
      container.destroyForcibly();
    }
  }

  @Test
  void the_applications_netty_keeps_its_flight_recorder_events() throws Exception {
    try (URLClassLoader loader = Container.newLoader()) {
      loader.loadClass(Paceline.class.getName()).getMethod("builder").invoke(null);

      Class<?> netty = loader.loadClass("io.netty.util.internal.PlatformDependent");
      assertThat(netty.getMethod("isJfrEnabled").invoke(null)).isEqualTo(true);
    }
  }

  /** Simulates a servlet container whose thread outlives the deployed application. */
  public static final class Container {
    private Container() {}

    public static void main(String[] args) throws Exception {
      System.setProperty("data", args[0]);
      WeakReference<ClassLoader> loader = deployAndUndeploy();
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
      while (!loader.refersTo(null) && System.nanoTime() - deadline < 0) {
        System.gc();
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
      }
      System.out.println("collected: " + loader.refersTo(null));
    }

    static URLClassLoader newLoader() throws Exception {
      List<URL> urls = new ArrayList<>();
      for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
        urls.add(new File(entry).toURI().toURL());
      }
      return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    @SuppressWarnings("ReferenceEquality") // a class loader has only its identity
    private static WeakReference<ClassLoader> deployAndUndeploy() throws Exception {
      Thread thread = Thread.currentThread();
      ClassLoader before = thread.getContextClassLoader();
      try (URLClassLoader loader = newLoader()) {
        thread.setContextClassLoader(loader);
        ((Callable<?>) loader.loadClass(Deployed.class.getName()).getConstructor().newInstance())
            .call();
        thread.setContextClassLoader(before);
        System.out.println( // Tomcat uses the same leak check
            "threads left: " + threads(one -> one.getContextClassLoader() == loader));
        return new WeakReference<>(loader);
      }
    }

    static List<String> threads(Predicate<Thread> filter) {
      return Thread.getAllStackTraces().keySet().stream()
          .filter(filter)
          .map(Thread::getName)
          .toList();
    }
  }

  /**
   * The deployed application. It exercises gossip, DNS, a network health check, a data directory, a
   * watch and the Consul client.
   */
  public static final class Deployed implements Callable<Boolean> {
    @Override
    public Boolean call() throws Exception {
      Set<Thread> before = Thread.getAllStackTraces().keySet();
      Path data = Path.of(System.getProperty("data"));
      try (Paceline a = member().dataDir(data).dns(0).start();
          Paceline b =
              member().join("localhost:" + a.gossip().orElseThrow().address().getPort()).start();
          Paceline c =
              Paceline.builder()
                  .consul("127.0.0.1:1")
                  .consul(consul -> consul.register(false))
                  .start()) {
        int port = a.dnsAddress().orElseThrow().getPort();
        a.register(
            ServiceInstance.builder("web").port(port).build(),
            HealthCheck.tcp("127.0.0.1", port).interval(Duration.ofSeconds(1)).build());
        b.service("web").await(Duration.ofMinutes(2));
        c.catalog().load("web").join();
        System.out.println(
            "not daemons: " + Container.threads(one -> !one.isDaemon() && !before.contains(one)));
      }
      return true;
    }

    private static Paceline.Builder member() {
      return PacelineInternals.customizeGossip(
          Paceline.builder().bind("127.0.0.1:0"), gossip -> gossip.profile(GossipProfile.LOCAL));
    }
  }
}
