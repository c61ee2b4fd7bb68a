package io.paceline.system.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.paceline.Paceline;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.gossip.GossipNode;
import io.paceline.http.internal.blocking.RequestPool;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.Promise;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests members in a JVM that really runs out of threads or file descriptors for a while. */
@Interop // needs Linux's resource limits
class ShortageTest {
  @TempDir Path directory;

  /** The limit on processes does not apply to root, so large stacks use up the address space. */
  @Test
  @Promise("S7")
  void watches_futures_and_checks_go_on_after_a_lack_of_threads() throws IOException {
    run("threads", "--as=" + (32L << 30), "-Xss256m");
  }

  @Test
  void a_message_fails_without_file_descriptors_and_the_next_one_arrives() throws IOException {
    run("descriptors", "--nofile=512", "-Xss1m");
  }

  private void run(String shortage, String limit, String stack) throws IOException {
    List<String> command = new ArrayList<>(List.of("prlimit", limit));
    command.addAll(ChildProcess.java(stack, "-Xmx128m", "-Xlog:disable", "-cp"));
    command.addAll(List.of(System.getProperty("java.class.path"), Application.class.getName()));
    command.addAll(List.of(shortage, directory.resolve("data").toString()));
    ProcessBuilder java = new ProcessBuilder(command);
    java.environment().put("MALLOC_ARENA_MAX", "1");
    ChildProcess application = ChildProcess.start(java, directory.resolve("log"));
    try {
      application.awaitOutput("recovered");
      assertThat(application.output()).doesNotContain("ERROR", "exceptionCaught");
    } finally {
      application.kill();
    }
  }

  static final class Application {
    private static final long SMALL_STACK_BYTES = 64 << 20;

    private Application() {}

    public static void main(String[] args) throws Exception {
      Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
      Paceline.Builder member = Paceline.builder().node("a").bind("127.0.0.1:0");
      if (args[0].equals("threads")) {
        lackThreads(member.dataDir(Path.of(args[1])).start());
      } else {
        // It has no data directory, because a write during the shortage would rightly log an error.
        lackDescriptors(member.start());
      }
      System.out.println("recovered");
    }

    private static void lackThreads(Paceline member) throws Exception {
      CompletableFuture<Void> watched = new CompletableFuture<>();
      member
          .catalog()
          .watch(
              "web",
              view -> {
                if (!view.isEmpty()) {
                  watched.complete(null);
                }
              });
      HealthCheck check =
          HealthCheck.callback(() -> CheckResult.PASSING).interval(Duration.ofMillis(100)).build();
      CompletableFuture<Void> shortage = new CompletableFuture<>();
      CompletableFuture<Void> registered;
      CompletableFuture<Void> request;
      try {
        takeAllThreads(shortage);
        request = CompletableFuture.runAsync(() -> {}, RequestPool.EXECUTOR);
        registered =
            member.registry().registerAsync(ServiceInstance.builder("web").port(80).build(), check);
        await().pollInSameThread().until(() -> !member.catalog().lookupRegistered("web").isEmpty());
        assertThat(registered).as("completing it takes a thread").isNotDone();
        assertThat(request).isNotDone();
      } finally {
        shortage.complete(null);
      }
      registered.get(1, TimeUnit.MINUTES);
      request.get(1, TimeUnit.MINUTES);
      watched.get(1, TimeUnit.MINUTES);
    }

    /** Leaves room for the JVM's own allocations, but not for a stack of the default size. */
    private static void takeAllThreads(CompletableFuture<Void> until) throws InterruptedException {
      CompletableFuture<Void> full = new CompletableFuture<>();
      Thread reserve = start(full);
      try {
        while (true) {
          start(until);
        }
      } catch (OutOfMemoryError limitReached) {
        // Occupy the idle shared threads too. After a quiet minute, there would be none.
        for (int i = 0; i < 20; i++) {
          SharedThreads.EXECUTOR.execute(until::join);
        }
      }
      full.complete(null);
      reserve.join();
    }

    private static Thread start(CompletableFuture<Void> until) {
      Thread thread = new Thread(null, until::join, "application", SMALL_STACK_BYTES);
      thread.start();
      return thread;
    }

    private static void lackDescriptors(Paceline member) throws Exception {
      GossipNode node = member.gossip().orElseThrow();
      String seed = "127.0.0.1:" + node.address().getPort();
      Paceline peer = Paceline.builder().node("b").bind("127.0.0.1:0").join(seed).start();
      peer.gossip().orElseThrow().onMessage((from, payload) -> {});
      await().pollInSameThread().until(() -> node.member("b").isPresent());
      loadClasses();

      List<FileInputStream> leaked = new ArrayList<>();
      assertThatThrownBy(
              () -> {
                while (true) {
                  leakAll(leaked); // a member may have closed a connection meanwhile
                  node.send("b", Bytes.EMPTY).get(1, TimeUnit.MINUTES);
                }
              })
          .hasMessageContaining("out of file descriptors");
      for (FileInputStream file : leaked) {
        file.close();
      }
      node.send("b", Bytes.EMPTY).get(1, TimeUnit.MINUTES);
    }

    private static void leakAll(List<FileInputStream> leaked) {
      try {
        while (true) {
          leaked.add(new FileInputStream("/dev/null"));
        }
      } catch (IOException limitReached) {
        assertThat(leaked).isNotEmpty();
      }
    }

    /** Unlike a jar, a folder of classes cannot be read without a free descriptor. */
    private static void loadClasses() throws IOException, ClassNotFoundException {
      ClassLoader loader = ClassLoader.getSystemClassLoader();
      assertThat(loader.getResource("opens/every/jar")).isNull();
      for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
        Path root = Path.of(entry);
        if (!root.endsWith("classes") || !Files.isDirectory(root)) {
          continue;
        }
        try (Stream<Path> files = Files.walk(root)) {
          for (String file : files.map(path -> root.relativize(path).toString()).toList()) {
            if (file.matches("io/paceline/(gossip|common|catalog)/.*\\.class")) {
              load(file.replace(".class", "").replace('/', '.'), loader);
            }
          }
        }
      }
    }

    private static void load(String name, ClassLoader loader) throws ClassNotFoundException {
      try {
        Class.forName(name, /* initialize= */ false, loader);
      } catch (NoClassDefFoundError optionalDependency) {
        // No member uses this class.
      }
    }
  }
}
