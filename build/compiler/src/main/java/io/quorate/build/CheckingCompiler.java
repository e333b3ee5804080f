package io.quorate.build;

import com.google.errorprone.ErrorProneJavaCompiler;
import com.google.errorprone.scanner.BuiltInCheckerSuppliers;
import com.google.errorprone.scanner.ScannerSupplier;
import com.uber.nullaway.NullAway;
import javax.inject.Named;
import javax.inject.Singleton;
import javax.tools.JavaCompiler;
import org.codehaus.plexus.compiler.CompilerConfiguration;
import org.codehaus.plexus.compiler.CompilerException;
import org.codehaus.plexus.compiler.CompilerResult;
import org.codehaus.plexus.compiler.javac.InProcessCompiler;
import org.codehaus.plexus.compiler.javac.JavacCompiler;
import org.codehaus.plexus.compiler.javac.JavaxToolsCompiler;

/**
 * Runs javac with the default checks of Error Prone, and with NullAway. Thread-safe.
 *
 * <p>As a plugin of javac, Error Prone would be loaded for each compilation, and the JVM would have to optimize it again each time.
 */
@Named("checking")
@Singleton
public final class CheckingCompiler extends JavacCompiler {
  private final InProcessCompiler compiler = new JavaxToolsCompiler() {
    @Override
    protected JavaCompiler newJavaCompiler() {
      return new ErrorProneJavaCompiler(BuiltInCheckerSuppliers.defaultChecks()
          .plus(ScannerSupplier.fromBugCheckerClasses(NullAway.class)));
    }
  };

  @Override
  protected InProcessCompiler inProcessCompiler() {
    return compiler;
  }

  /** Compiles one module at a time: the static caches of the checks hold the types of one compilation. */
  @Override
  public synchronized CompilerResult performCompile(CompilerConfiguration configuration)
      throws CompilerException {
    return super.performCompile(configuration);
  }
}
