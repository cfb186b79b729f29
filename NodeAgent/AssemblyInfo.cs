using System.Runtime.CompilerServices;

[assembly: InternalsVisibleTo("NodeAgent.Tests")]
