package io.paceline.benchmarks.calls.apps;

import static java.util.Objects.requireNonNull;

import io.paceline.Paceline;
import io.paceline.okhttp.DiscoveryInterceptor;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import okhttp3.ConnectionPool;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;

/** Makes the calls of {@link SpringCaller} with OkHttp, which needs less CPU time. */
public final class PlainCaller {
  private final AtomicLong ids = new AtomicLong();
  private final OkHttpClient http;

  private PlainCaller(Paceline member) {
    OkHttpClient.Builder client =
        new OkHttpClient.Builder()
            .connectTimeout(CallLoad.CONNECT_TIMEOUT)
            .callTimeout(CallLoad.TIMEOUT)
            .retryOnConnectionFailure(false)
            // The default pool of five idle connections is too small for eight instances.
            .connectionPool(new ConnectionPool(100, 5, TimeUnit.MINUTES));
    http =
        DiscoveryInterceptor.install(client, member.catalog())
            .addInterceptor(PlainCaller::notePort)
            .build();
  }

  /** Runs the caller. Takes the bind address, the gossip key and a comma-separated seed list. */
  public static void main(String[] args) throws Exception {
    try (Paceline member =
        Paceline.builder()
            .node("caller")
            .bind(args[0])
            .key(args[1])
            .join(args[2].split(",", -1))
            .start()) {
      CallLoad.runProcess(Map.of("OkHttp", new PlainCaller(member)::call));
    }
  }

  private void call(IntConsumer ports) throws IOException {
    RequestBody id = RequestBody.create(Long.toString(ids.incrementAndGet()), null);
    Request request =
        new Request.Builder().url("http://orders/").post(id).tag(IntConsumer.class, ports).build();
    try (Response response = http.newCall(request).execute()) {
      ports.accept(Integer.parseInt(response.body().string()));
    }
  }

  private static Response notePort(Interceptor.Chain attempt) throws IOException {
    Request request = attempt.request();
    requireNonNull(request.tag(IntConsumer.class)).accept(request.url().port());
    return attempt.proceed(request);
  }
}
