package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.grpc.MethodDescriptor;
import io.quorate.gateway.call.EtcdMethods;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A new method or field of etcd's API fails here until it has a rate and a sample. */
class EtcdSamplesTest {
  @Test
  void everyMethodHasARateAndSamples() {
    assertThat(EtcdSamples.methods().map(MethodDescriptor::getFullMethodName))
        .containsExactlyInAnyOrderElementsOf(EtcdMethods.listed());
    assertThat(EtcdSamples.methods().map(EtcdSamples::name))
        .containsExactlyInAnyOrderElementsOf(EtcdSamples.BY_METHOD.keySet());
  }

  @Test
  void everyFieldOfVariableLengthIsLongInASample() {
    Set<String> lengthened = new HashSet<>(EtcdSamples.HASHED);
    Set<Descriptor> messages = new HashSet<>();
    EtcdSamples.methods().forEach(method -> {
      collect(EtcdSamples.parse(method, "").getDescriptorForType(), messages);
      for (String sample : EtcdSamples.of(method)) {
        lengthened.addAll(
            EtcdSamples.lengthened(EtcdSamples.parse(method, sample.replace('#', '1')), 1)
                .keySet());
      }
    });

    assertThat(messages.stream()
            .flatMap(message -> message.getFields().stream())
            .filter(EtcdSamples::isVariable)
            .map(EtcdSamples::name))
        .isNotEmpty()
        .isSubsetOf(lengthened);
  }

  private static void collect(Descriptor message, Set<Descriptor> all) {
    if (all.add(message)) {
      message.getFields().stream()
          .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
          .forEach(field -> collect(field.getMessageType(), all));
    }
  }
}
