package io.paceline.differential;

import io.paceline.okhttp.DiscoveryInterceptor;
import io.paceline.testing.differential.ClientSettings;
import io.paceline.testing.differential.Deployment;
import io.paceline.testing.differential.HarnessThreads;
import io.paceline.testing.differential.Host;
import io.paceline.testing.differential.Order;
import io.paceline.testing.differential.Side;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.ConnectionPool;
import okhttp3.Dispatcher;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;

/**
 * OkHttp, with the enlarged connection pool that the guide recommends. The workload's pool limit is
 * enforced by the dispatcher.
 */
public final class OkHttpHost implements Host {
  @Override
  public Client open(Side side, Deployment deployment) {
    ClientSettings settings = deployment.settings();
    Dispatcher dispatcher = new Dispatcher(HarnessThreads.CLIENTS);
    dispatcher.setMaxRequests(settings.poolLimit() * deployment.instances().size());
    dispatcher.setMaxRequestsPerHost(dispatcher.getMaxRequests());
    OkHttpClient.Builder builder =
        new OkHttpClient.Builder()
            .dispatcher(dispatcher)
            .connectionPool(new ConnectionPool(ClientSettings.UNLIMITED, 5, TimeUnit.MINUTES))
            .sslSocketFactory(deployment.tls().getSocketFactory(), deployment.trust())
            .connectTimeout(settings.connectTimeout())
            .readTimeout(settings.timeout())
            .retryOnConnectionFailure(settings.retries());
    if (side == Side.PACELINE) {
      DiscoveryInterceptor.install(builder, deployment.catalog());
    }
    if (settings.filter()) {
      builder.addInterceptor(OkHttpHost::rebuild);
    }
    OkHttpClient client = builder.build();
    deployment.closeLater(client.connectionPool()::evictAll);
    return order -> {
      RequestBody body = order.isGet() ? null : RequestBody.create(order.body(), null);
      Call call =
          client.newCall(
              new Request.Builder()
                  .url(deployment.url(side, order))
                  .method(order.method(), body)
                  .build());
      try (Response response = settings.async() ? enqueue(call).get() : call.execute()) {
        return response.body().string();
      }
    };
  }

  /** Rebuilds the request from scratch, which discards its tags. */
  private static Response rebuild(Interceptor.Chain chain) throws IOException {
    Request old = chain.request();
    return chain.proceed(
        new Request.Builder()
            .url(old.url())
            .method(old.method(), old.body())
            .headers(old.headers())
            .header(Order.FILTER_HEADER, "yes")
            .build());
  }

  private static Future<Response> enqueue(Call call) {
    CompletableFuture<Response> result = new CompletableFuture<>();
    call.enqueue(
        new Callback() {
          @Override
          public void onResponse(Call call, Response response) {
            result.complete(response);
          }

          @Override
          public void onFailure(Call call, IOException failure) {
            result.completeExceptionally(failure);
          }
        });
    return result;
  }
}
