package app;

import com.ecwid.consul.v1.QueryParams;
import com.ecwid.consul.v1.agent.model.NewService;
import com.ecwid.consul.v1.health.HealthServicesRequest;
import io.paceline.Paceline;
import io.paceline.consul.ecwid.AgentlessConsul;
import io.paceline.okhttp.DiscoveryInterceptor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import okhttp3.OkHttpClient;
import okhttp3.ResponseBody;
import retrofit2.Call;
import retrofit2.Retrofit;
import retrofit2.http.GET;

/**
 * Registers Consul's own HTTP API as a service with Ecwid's client, and calls it by name with
 * Retrofit. The argument is the address of a Consul server.
 */
class Clients {
  interface Status {
    @GET("v1/status/leader")
    Call<ResponseBody> leader();
  }

  public static void main(String[] args) throws Exception {
    String name = "status";
    try (AgentlessConsul consul = AgentlessConsul.client(args[0]);
        Paceline paceline = Paceline.builder().advertise("127.0.0.1").consul(args[0]).start()) {
      register(consul, name, args[0]);
      paceline.service(name).await(Duration.ofMinutes(2));

      OkHttpClient client =
          DiscoveryInterceptor.install(new OkHttpClient.Builder(), paceline.catalog()).build();
      Retrofit retrofit = new Retrofit.Builder().client(client).baseUrl("http://" + name).build();
      System.out.println("leader " + retrofit.create(Status.class).leader().execute().body().string());
    }
  }

  private static void register(AgentlessConsul consul, String name, String address) {
    NewService.Check check = new NewService.Check();
    check.setHttp("http://" + address + "/v1/status/leader");
    check.setInterval("1s");
    NewService service = new NewService();
    service.setName(name);
    service.setPort(Integer.valueOf(address.split(":")[1]));
    service.setTags(List.of("v1"));
    service.setMeta(Map.of("owner", "test"));
    service.setCheck(check);
    consul.agentServiceRegister(service);

    var request = HealthServicesRequest.newBuilder().setPassing(true);
    var response = consul.getHealthServices(name, request.build());
    while (response.getValue().isEmpty()) {
      request.setQueryParams(new QueryParams(10, response.getConsulIndex()));
      response = consul.getHealthServices(name, request.build());
    }
    System.out.println("registered " + response.getValue().get(0).getService().getMeta());
  }
}
