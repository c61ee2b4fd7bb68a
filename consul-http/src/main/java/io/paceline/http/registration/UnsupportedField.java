package io.paceline.http.registration;

import com.google.gson.JsonElement;
import io.paceline.http.json.JsonInput;
import io.paceline.http.routing.HttpProblem;

/** Why a field of Consul's registrations is answered with 501. An empty value is accepted. */
enum UnsupportedField {
  MESH("Paceline has no service mesh"),
  SCRIPT(
      "this agent runs no scripts and no Docker checks, because its API must not start programs"),
  OS_SERVICE("this agent does not check Windows services"),
  UNIX_SOCKET("services and checks need a host and a port, not a Unix socket"),
  PORTS("an instance has one port; register one instance for each"),
  TENANCY("Paceline has no peerings, and only the namespace and the partition \"default\"");

  private final String reason;

  UnsupportedField(String reason) {
    this.reason = reason;
  }

  void reject(String field, JsonElement value) {
    boolean isDefault = this == TENANCY && JsonInput.string(field, value).equals("default");
    if (!isDefault && !JsonInput.isZero(value)) {
      throw problem(field);
    }
  }

  HttpProblem problem(String field) {
    return new HttpProblem(501, "field \"" + field + "\" is not supported: " + reason);
  }
}
