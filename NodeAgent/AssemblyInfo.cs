using System.Reflection;
using System.Runtime.CompilerServices;

[assembly: InternalsVisibleTo("NodeAgent.Tests")]
[assembly: AssemblyVersion("1.0.0.0")]
