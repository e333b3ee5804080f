import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Writes the public classes of a directory to a jar, without code and hidden members. Run by build/api-baseline. */
final class Signatures {
  private static final int VISIBLE = Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED;

  public static void main(String[] args) throws IOException {
    Map<String, ClassReader> all = new TreeMap<>();
    try (Stream<Path> files = Files.walk(Path.of(args[0]))) {
      for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
        ClassReader type = new ClassReader(Files.readAllBytes(file));
        all.put(type.getClassName(), type);
      }
    }
    Map<String, ClassReader> kept = new TreeMap<>();
    all.keySet().stream().filter(name -> isReachable(name, all)).forEach(name -> keep(name, all, kept));
    try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(Path.of(args[1])))) {
      jar.setLevel(9);
      for (ClassReader type : kept.values()) {
        ZipEntry entry = new ZipEntry(type.getClassName() + ".class");
        entry.setTimeLocal(LocalDateTime.of(2026, 1, 1, 0, 0));
        jar.putNextEntry(entry);
        jar.write(signatures(type));
      }
    }
  }

  /** Returns whether code in another package can name the class. */
  private static boolean isReachable(String name, Map<String, ClassReader> all) {
    int nested = name.lastIndexOf('$');
    return (all.get(name).getAccess() & VISIBLE) != 0 && (nested < 0 || isReachable(name.substring(0, nested), all));
  }

  /** Keeps hidden supertypes too: their public members are inherited. */
  private static void keep(String name, Map<String, ClassReader> all, Map<String, ClassReader> kept) {
    ClassReader type = all.get(name);
    if (type != null && kept.put(name, type) == null) {
      keep(type.getSuperName(), all, kept);
      Stream.of(type.getInterfaces()).forEach(parent -> keep(parent, all, kept));
    }
  }

  private static byte[] signatures(ClassReader type) {
    ClassWriter writer = new ClassWriter(0);
    ClassVisitor filter = new ClassVisitor(Opcodes.ASM9, writer) {
      @Override
      public FieldVisitor visitField(int access, String name, String descriptor, String signature, Object value) {
        return (access & VISIBLE) == 0 ? null : super.visitField(access, name, descriptor, signature, value);
      }

      @Override
      public MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] thrown) {
        return (access & VISIBLE) == 0 ? null : super.visitMethod(access, name, descriptor, signature, thrown);
      }
    };
    type.accept(filter, ClassReader.SKIP_CODE | ClassReader.SKIP_DEBUG);
    return writer.toByteArray();
  }
}
