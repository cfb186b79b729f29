using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Versioning;

[assembly: InternalsVisibleTo("NodeAgent.Tests")]
[assembly: AssemblyVersion("1.0.0.0")]
[assembly: SupportedOSPlatform("linux")]
