package io.quorate.testing;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import java.util.Comparator;
import java.util.List;

/** Finds the gRPC methods of the project, so that a test of every method includes future ones. */
public final class GrpcMethods {
  /** The methods of all generated services, by name. The servers have no others. */
  public static final List<MethodDescriptor<?, ?>> ALL = new ClassFileImporter()
          .withImportOption(location -> location.contains("Grpc.class"))
          .importPackages("io.quorate")
          .stream()
          .flatMap(type -> service(type).getMethods().stream())
          .sorted(Comparator.comparing(MethodDescriptor::getFullMethodName))
          .toList();

  private GrpcMethods() {}

  private static ServiceDescriptor service(JavaClass type) {
    try {
      return (ServiceDescriptor)
          type.reflect().getMethod("getServiceDescriptor").invoke(null);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(type.getName(), e);
    }
  }
}
