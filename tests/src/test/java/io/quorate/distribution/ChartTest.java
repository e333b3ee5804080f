package io.quorate.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import com.marcnuri.helm.TemplateCommand;
import io.quorate.cli.Quorate;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Renders the Helm chart, and gives the command lines in it to the program. */
class ChartTest {
  private static final Helm CHART =
      new Helm(Path.of("../distribution/src/files/kubernetes/quorate"));

  private static Map<String, JsonNode> render(TemplateCommand command) throws IOException {
    ObjectMapper yaml = new ObjectMapper(new YAMLFactory());
    Map<String, JsonNode> objects = new TreeMap<>();
    String text = command.withName("db").withNamespace("prod").call();
    yaml.readerFor(JsonNode.class).<JsonNode>readValues(text).forEachRemaining(object -> {
      if (object.has("kind")) {
        objects.put(
            object.get("kind").asText() + " " + object.at("/metadata/name").asText(), object);
      }
    });
    return objects;
  }

  private static TemplateCommand separate() {
    return CHART.template().set("servers", false);
  }

  private static List<String> arguments(JsonNode workload) {
    List<String> arguments = new ArrayList<>();
    workload
        .at("/spec/template/spec/containers/0/args")
        .forEach(argument -> arguments.add(argument
            .asText()
            .replace("$(POD_NAME)", "db-store-0")
            .replace("$(BOOTSTRAP_STORES)", "3")));
    return arguments;
  }

  private static void assertAccepted(List<String> arguments) {
    List<String> line = new ArrayList<>(arguments);
    line.add("--help");
    StringWriter err = new StringWriter();
    int exitCode = Quorate.execute(
        new PrintWriter(new StringWriter()),
        new PrintWriter(err, true),
        line.toArray(String[]::new));
    assertThat(exitCode).as(line + ": " + err).isZero();
  }

  @Test
  void newInstallationRunsServers() throws Exception {
    Map<String, JsonNode> objects = render(CHART.template());
    assertThat(objects).doesNotContainKey("StatefulSet db-pd");
    assertThat(objects).isEqualTo(render(CHART.template().set("servers", true)));
    assertThat(arguments(objects.get("StatefulSet db-store"))).startsWith("server", "run");
  }

  @Test
  void eachNamespaceHasAServiceForItsPort() throws Exception {
    JsonNode service =
        render(separate().set("namespacePorts.my_shop", 2479)).get("Service db-ns-my-shop");
    assertThat(service.at("/spec/ports/0/targetPort").asInt()).isEqualTo(2479);
    assertThat(service.at("/spec/selector"))
        .isEqualTo(render(separate()).get("Service db").at("/spec/selector"));
  }

  @Test
  void chartHasNoFindings() {
    LintResult result = CHART.lint().strict().call();
    assertThat(result.isFailed()).as(result.getMessages().toString()).isFalse();
  }

  @Test
  void separateProcessesHaveTheirWorkloadsServicesAndBudgets() throws Exception {
    Map<String, JsonNode> objects = render(separate());
    assertThat(objects)
        .containsOnlyKeys(
            "ConfigMap db-pd",
            "NetworkPolicy db-metrics",
            "PodDisruptionBudget db-pd",
            "PodDisruptionBudget db-store",
            "Service db",
            "Service db-pd",
            "Service db-store",
            "StatefulSet db-pd",
            "StatefulSet db-store",
            "ConfigMap db-updater",
            "Deployment db-updater",
            "Role db-updater",
            "RoleBinding db-updater",
            "ServiceAccount db-updater");
    JsonNode store = objects.get("StatefulSet db-store");
    assertThat(arguments(store))
        .contains("--advertise=db-store-0.db-store.prod.svc.cluster.local:2379")
        .anyMatch(
            argument -> argument.startsWith("--pd=db-pd-0.db-pd.prod.svc.cluster.local:2381,"));
    assertAccepted(arguments(store));
    assertThat(store.at("/spec/template/spec/terminationGracePeriodSeconds").asInt())
        .isEqualTo(60);
    for (String workload : List.of("db-pd", "db-store")) {
      JsonNode pod = objects.get("StatefulSet " + workload).at("/spec/template");
      JsonNode selector = objects.get("Service " + workload).at("/spec/selector");
      assertThat(pod.at("/metadata/labels")).isEqualTo(selector);
      assertThat(objects.get("PodDisruptionBudget " + workload).at("/spec/selector/matchLabels"))
          .isEqualTo(selector);
      assertThat(
              pod.at(
                  "/spec/affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution/0/labelSelector/matchLabels"))
          .isEqualTo(selector);
    }
  }

  @Test
  void securityAndFurtherOptionsReachTheProcesses(@TempDir Path directory) throws Exception {
    Path values = Files.writeString(directory.resolve("values.yaml"), """
        clusterKeySecret: key
        tlsSecret: tls
        splitKeys: [g, p]
        antiAffinity: preferred
        clientCertificates: user
        store: {extraArgs: [--labels=zone=a]}
        """);
    Map<String, JsonNode> objects = render(separate().withValuesFile(values));
    List<String> pd = new ArrayList<>(List.of("pd", "run", "--id=1"));
    pd.addAll(arguments(objects.get("StatefulSet db-pd")));
    assertThat(pd).contains("--split-keys=g,p", "--cluster-key=/etc/quorate/cluster-key/key");
    assertAccepted(pd);
    List<String> store = arguments(objects.get("StatefulSet db-store"));
    assertThat(store)
        .contains("--labels=zone=a", "--cert-file=/etc/quorate/tls/tls.crt", "--client-cert-auth");
    assertAccepted(store);
    assertThat(objects.get("StatefulSet db-store").at("/spec/template/spec/volumes"))
        .hasSize(3);
  }

  @Test
  void moreStoresRestartNoPod() throws Exception {
    Map<String, JsonNode> three = render(separate().set("zones", true));
    Map<String, JsonNode> four = render(separate().set("zones", true).set("store.replicas", 4));
    for (String workload : List.of("StatefulSet db-pd", "StatefulSet db-store")) {
      assertThat(four.get(workload).at("/spec/template"))
          .isEqualTo(three.get(workload).at("/spec/template"));
    }
    assertAccepted(arguments(four.get("StatefulSet db-store")));
  }

  @Test
  void serversAreOneWorkloadThatGrowsWithoutRestarts() throws Exception {
    Map<String, JsonNode> three =
        render(CHART.template().set("servers", true).set("tlsSecret", "tls").set("zones", true));
    Map<String, JsonNode> four = render(CHART
        .template()
        .set("servers", true)
        .set("tlsSecret", "tls")
        .set("zones", true)
        .set("store.replicas", 4));

    assertThat(three)
        .containsOnlyKeys(
            "NetworkPolicy db-metrics",
            "PodDisruptionBudget db-store",
            "Service db",
            "Service db-store",
            "StatefulSet db-store",
            "ConfigMap db-updater",
            "Deployment db-updater",
            "Role db-updater",
            "RoleBinding db-updater",
            "ServiceAccount db-updater");
    JsonNode servers = three.get("StatefulSet db-store");
    assertThat(servers.at("/spec/updateStrategy/type").asText()).isEqualTo("OnDelete");
    String first = "https://db-store-0.db-store.prod.svc.cluster.local:2380";
    assertThat(arguments(servers))
        .startsWith("server", "run", "--name=db-store-0")
        .contains("--initial-advertise-peer-urls=" + first, "--location-labels=zone,host")
        .anyMatch(argument ->
            argument.startsWith("--initial-cluster=db-store-0=" + first + ",db-store-1="));
    assertAccepted(arguments(servers));
    assertThat(four.get("StatefulSet db-store").at("/spec/template"))
        .isEqualTo(servers.at("/spec/template"));
    assertThatThrownBy(
            () -> CHART.template().set("servers", true).set("store.replicas", 2).call())
        .hasMessageContaining("at least pd.replicas");
  }

  /** A number in a file of values is a floating-point number for Helm. */
  @Test
  void aRestoreIsDeclaredOnEveryServer(@TempDir Path directory) throws Exception {
    Path values = Files.writeString(
        directory.resolve("values.yaml"),
        "{servers: true, restore: {name: 20270103, lostServers: [db-store-1, db-store-2]}}");
    List<String> declared =
        arguments(render(CHART.template().withValuesFile(values)).get("StatefulSet db-store"));

    assertThat(declared).contains("--restore=20270103", "--restore-without=db-store-1,db-store-2");
    assertAccepted(declared);
    assertThat(arguments(render(CHART.template().set("servers", true)).get("StatefulSet db-store")))
        .noneMatch(argument -> argument.startsWith("--restore"));
    assertThatThrownBy(() -> separate().set("restore.name", "today").call())
        .hasMessageContaining("restore.name needs servers");
  }

  private static List<String> declared(Path directory, String name) throws IOException {
    Path values = Files.writeString(
        directory.resolve("values.yaml"), "{servers: true, restore: {name: " + name + "}}");
    return arguments(render(CHART.template().withValuesFile(values)).get("StatefulSet db-store"));
  }

  @Test
  void twoRestoresNeverGetOneName(@TempDir Path directory) throws Exception {
    assertThat(declared(directory, "'2027.10'")).contains("--restore=2027.10");
    assertThat(declared(directory, "20270103120000")).contains("--restore=20270103120000");
    for (String inexact : List.of("2027.01", "2027.10", "20270103120000001")) {
      assertThatThrownBy(() -> declared(directory, inexact)).hasMessageContaining("in quotes");
    }
  }

  @Test
  void numberOfPlacementDriversIsChecked() {
    assertThatThrownBy(() -> separate().set("pd.replicas", 2).call())
        .hasMessageContaining("pd.replicas must be 1, 3 or 5");
  }
}
