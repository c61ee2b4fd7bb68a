import io.scalecube.cluster.Cluster;
import io.scalecube.cluster.ClusterConfig;
import io.scalecube.cluster.ClusterImpl;
import io.scalecube.cluster.transport.api.Message;
import io.scalecube.transport.netty.tcp.TcpTransportFactory;
import java.util.Scanner;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/** Sends bursts of messages. {@code parts/messages.py} describes the arguments, input and output. */
public final class ScaleCubeBurst {
  private static final String QUALIFIER = "m";

  public static void main(String[] args) throws InterruptedException {
    int port = Integer.parseInt(args[2]);
    String recipient = args[1] + ":" + port;
    Semaphore arrived = new Semaphore(0);
    AtomicBoolean replying = new AtomicBoolean();
    Message message = Message.withQualifier(QUALIFIER).data(new byte[32]).build();
    Cluster server = start(args[1], port);
    Cluster sender = start(args[1], port + 1, recipient);
    String replyTo = args[1] + ":" + (port + 1);
    onMessage(
        server,
        () -> {
          if (replying.get()) {
            server.transport().send(replyTo, message).subscribe();
          } else {
            arrived.release();
          }
        });
    onMessage(sender, arrived::release);
    for (Scanner input = new Scanner(System.in); input.hasNext(); ) {
      replying.set(input.next().equals("request"));
      int count = input.nextInt();
      long began = System.nanoTime();
      int burst = replying.get() ? 1 : count;
      for (int sent = 1; sent <= count; sent++) {
        sender.transport().send(recipient, message).subscribe();
        if (sent % burst == 0) {
          arrived.acquire(burst);
        }
      }
      System.out.println("took " + (System.nanoTime() - began));
    }
  }

  private static void onMessage(Cluster member, Runnable listener) {
    member
        .transport()
        .listen()
        .filter(message -> QUALIFIER.equals(message.qualifier()))
        .subscribe(message -> listener.run());
  }

  private static Cluster start(String advertised, int port, String... seeds) {
    return new ClusterImpl(ClusterConfig.defaultLanConfig())
        .config(config -> config.externalHost(advertised))
        .transport(config -> config.port(port))
        .transportFactory(TcpTransportFactory::new)
        .membership(config -> config.seedMembers(seeds))
        .startAwait();
  }
}
